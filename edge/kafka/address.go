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

	"weir/edge/settings"
)

// defaultPort is Kafka's conventional broker port.
const defaultPort = "9092"

// maxTopic is the maximum length of a topic name in Kafka.
const maxTopic = 249

// Address identifies a topic in a cluster, and holds the TLS and SASL settings for connecting to
// it.
type Address struct {
	Brokers      []string // HOST:PORT
	Topic        string
	tls          *tls.Config
	login        sasl.Mechanism
	loginOptions string // the options that determine login, for messages
	rest         url.Values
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
		known = slices.Concat(known, bearerOptions,
			[]string{"tls", "ca", "cert", "key", "sasl", "user", "password-file"})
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
	a.tls, err = loadTLS("", ca, cert, key)
	return err
}

// loadTLS reads the files that the options ca, cert and key name. Their names have a prefix.
func loadTLS(prefix, ca, cert, key string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca != "" {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return nil, fmt.Errorf("option %sca: %w", prefix, err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("option %sca: %s has no certificate in PEM format", prefix, ca)
		}
	}
	if (cert == "") != (key == "") {
		return nil, fmt.Errorf("options %scert and %[1]skey must be used together", prefix)
	}
	if cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("options %scert and %[1]skey: %w", prefix, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// checkURL checks the value of an option that names an HTTP server.
func checkURL(option, text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return fmt.Errorf("option %s must be a URL that starts with https:// or http://", option)
	}
	if u.User != nil {
		return fmt.Errorf("option %s must not contain a user or password: they have options of their own",
			option)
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
