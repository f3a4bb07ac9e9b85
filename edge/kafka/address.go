package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"weir/edge/settings"
)

// defaultPort is Kafka's conventional broker port.
const defaultPort = "9092"

// maxTopic is the maximum length of a topic name in Kafka.
const maxTopic = 249

// Address identifies a topic in a cluster, and holds the TLS and SASL settings for connecting to
// it.
type Address struct {
	Brokers []string // HOST:PORT
	Topic   string
	tls     *tls.Config
	login   sasl.Mechanism
	rest    url.Values
}

// Parse parses BROKER,.../TOPIC and the TLS and SASL options. The caller consumes its own options
// with Option and Flag, and then calls Done to reject any that remain.
func Parse(at settings.Address) (*Address, error) {
	brokers, topic, ok := strings.Cut(at.Target, "/")
	if !ok || brokers == "" || topic == "" {
		return nil, fmt.Errorf("%q names no topic: write %s:broker1:9092,broker2:9092/topic",
			at.Target, at.Kind)
	}
	a := &Address{Topic: topic, rest: url.Values{}}
	if err := checkTopic(topic); err != nil {
		return nil, err
	}
	for name, values := range at.Options {
		if len(values) != 1 {
			return nil, fmt.Errorf("option %q is set %d times", name, len(values))
		}
		a.rest[name] = values
	}
	for broker := range strings.SplitSeq(brokers, ",") {
		b, err := withPort(broker)
		if err != nil {
			return nil, err
		}
		a.Brokers = append(a.Brokers, b)
	}
	if err := a.parseTLS(); err != nil {
		return nil, err
	}
	return a, a.parseSASL()
}

// withPort validates a broker address, and adds the default port if it has none.
func withPort(broker string) (string, error) {
	host, port, err := net.SplitHostPort(broker)
	if err != nil {
		host, port = strings.Trim(broker, "[]"), defaultPort
	}
	if host == "" || port == "" || err != nil && strings.Count(broker, ":") == 1 {
		return "", fmt.Errorf("%q is not a broker address: write HOST:PORT", broker)
	}
	return net.JoinHostPort(host, port), nil
}

// checkTopic rejects topic names that Kafka would reject.
func checkTopic(topic string) error {
	bad := strings.IndexFunc(topic, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') &&
			!strings.ContainsRune("._-", r)
	})
	if bad >= 0 || len(topic) > maxTopic || topic == "." || topic == ".." {
		return fmt.Errorf("%q is not a valid topic name: it may have up to %d letters, digits, and . _ -",
			topic, maxTopic)
	}
	return nil
}

// Option consumes an option and returns its value, or "" if it is not set.
func (a *Address) Option(name string) string {
	value := a.rest.Get(name)
	delete(a.rest, name)
	return value
}

// Flag consumes a boolean option. An option without a value is true.
func (a *Address) Flag(name string) (bool, error) {
	set := a.rest.Has(name)
	switch value := a.Option(name); {
	case !set, value == "false":
		return false, nil
	case value == "", value == "true":
		return true, nil
	default:
		return false, fmt.Errorf("option %s is %q, but it must be true or false", name, value)
	}
}

// Done returns an error if an option has not been consumed. known lists the caller's options for
// the error message.
func (a *Address) Done(known ...string) error {
	for name := range a.rest {
		known = append(known, "tls", "ca", "cert", "key", "sasl", "user", "password-file")
		slices.Sort(known)
		return fmt.Errorf("there is no option %q: the options are %s", name, strings.Join(known, ", "))
	}
	return nil
}

// parseTLS consumes the TLS options.
func (a *Address) parseTLS() error {
	on, err := a.Flag("tls")
	if err != nil {
		return err
	}
	ca, cert, key := a.Option("ca"), a.Option("cert"), a.Option("key")
	if !on {
		if ca+cert+key != "" {
			return errors.New("options ca, cert and key need the option tls")
		}
		return nil
	}
	a.tls = &tls.Config{MinVersion: tls.VersionTLS12}
	if ca != "" {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return fmt.Errorf("option ca: %w", err)
		}
		a.tls.RootCAs = x509.NewCertPool()
		if !a.tls.RootCAs.AppendCertsFromPEM(pem) {
			return fmt.Errorf("option ca: %s has no certificate in PEM format", ca)
		}
	}
	if (cert == "") != (key == "") {
		return errors.New("options cert and key must be used together")
	}
	if cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return fmt.Errorf("options cert and key: %w", err)
		}
		a.tls.Certificates = []tls.Certificate{pair}
	}
	return nil
}

// parseSASL consumes the SASL options. The password must be in a separate file, because settings
// are displayed and copied.
func (a *Address) parseSASL() error {
	mechanism, user, file := a.Option("sasl"), a.Option("user"), a.Option("password-file")
	if a.rest.Has("password") {
		return errors.New("there is no option password: write it to a file and name that with " +
			"password-file")
	}
	if mechanism == "" {
		if user+file != "" {
			return errors.New("options user and password-file need the option sasl")
		}
		return nil
	}
	if user == "" || file == "" {
		return errors.New("option sasl needs the options user and password-file")
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("option password-file: %w", err)
	}
	password := strings.TrimRight(string(text), "\r\n")
	switch strings.ToLower(mechanism) {
	case "plain":
		a.login = plain.Auth{User: user, Pass: password}.AsMechanism()
	case "scram-sha-256":
		a.login = scram.Auth{User: user, Pass: password}.AsSha256Mechanism()
	case "scram-sha-512":
		a.login = scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
	default:
		return fmt.Errorf("option sasl is %q, but it must be plain, scram-sha-256 or scram-sha-512",
			mechanism)
	}
	return nil
}

// Options returns the options that every client of the cluster needs.
func (a *Address) Options() []kgo.Opt {
	opts := []kgo.Opt{
		kgo.SeedBrokers(a.Brokers...), kgo.ClientID("weir"), kgo.DisableClientMetrics(),
	}
	if a.tls != nil {
		opts = append(opts, kgo.DialTLSConfig(a.tls))
	}
	if a.login != nil {
		opts = append(opts, kgo.SASL(a.login))
	}
	return opts
}
