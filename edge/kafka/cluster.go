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

// defaultPort is the one of Kafka's own examples.
const defaultPort = "9092"

// maxTopic is how long Kafka lets the name of a topic be.
const maxTopic = 249

// Address is a topic of a cluster, and how to log in.
type Address struct {
	Brokers []string // HOST:PORT
	Topic   string
	tls     *tls.Config
	login   sasl.Mechanism
	rest    url.Values
}

// Parse reads BROKER,.../TOPIC and the options that say how to log in. Those that it does not know
// are for Option, and Done refuses what is left.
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
	if err := a.secure(); err != nil {
		return nil, err
	}
	return a, a.logIn()
}

// withPort checks the address of a broker, and adds the port that Kafka has by default.
func withPort(broker string) (string, error) {
	host, port, err := net.SplitHostPort(broker)
	if err != nil {
		host, port = strings.Trim(broker, "[]"), defaultPort
	}
	if host == "" || port == "" || err != nil && strings.Count(broker, ":") == 1 {
		return "", fmt.Errorf("%q is no address of a broker: write HOST:PORT", broker)
	}
	return net.JoinHostPort(host, port), nil
}

// checkTopic refuses what Kafka would.
func checkTopic(topic string) error {
	bad := strings.IndexFunc(topic, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') &&
			!strings.ContainsRune("._-", r)
	})
	if bad >= 0 || len(topic) > maxTopic || topic == "." || topic == ".." {
		return fmt.Errorf("%q is no name of a topic: it may have up to %d letters, digits, and . _ -",
			topic, maxTopic)
	}
	return nil
}

// Option takes an option of the caller's, empty if it is not set.
func (a *Address) Option(name string) string {
	value := a.rest.Get(name)
	delete(a.rest, name)
	return value
}

// Flag takes an option that is on where it stands alone.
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

// Done refuses options that nobody has taken.
func (a *Address) Done(known ...string) error {
	for name := range a.rest {
		known = append(known, "tls", "ca", "cert", "key", "sasl", "user", "password-file")
		slices.Sort(known)
		return fmt.Errorf("there is no option %q: the options are %s", name, strings.Join(known, ", "))
	}
	return nil
}

// secure reads the options of TLS.
func (a *Address) secure() error {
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
		return errors.New("options cert and key go together")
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

// logIn reads the options of SASL. A password has a file of its own: settings are shown and copied.
func (a *Address) logIn() error {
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

// Options are what every client of the cluster needs.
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
