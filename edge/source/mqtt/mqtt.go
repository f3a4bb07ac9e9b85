package mqtt

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"weir/edge/settings"
	"weir/edge/source"
	"weir/internal/backoff"
)

const (
	// DefaultKeep is the default session expiry: how long the broker retains messages for a
	// disconnected gateway.
	DefaultKeep = 7 * 24 * time.Hour
	// MaxTopics is the maximum number of topics per source.
	MaxTopics = 64
)

// The values of the option version.
const (
	version5   = "5"
	version311 = "3.1.1"
)

// broker holds the connection settings and subscriptions of a source.
type broker struct {
	address  string
	host     string
	version  string   // version5, version311, or empty for the newest that the broker speaks
	topics   []string // the configured filters
	filters  []string // the subscriptions that cover topics without overlapping
	qos      byte
	client   string // client ID, which identifies the session
	keep     time.Duration
	user     string
	password []byte
	tls      *tls.Config // nil without TLS
	messages source.MessageSplitter
	log      func(format string, args ...any)
	hasID    bool   // the spool discards records whose ID it has seen
	dir      string // where the state of the session is stored; empty in a dry run
}

// Open implements source.Open.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	b, err := newBroker(s, at)
	if err != nil {
		return nil, err
	}
	// A broker can lose a session at any QoS.
	o := &source.Instance{Receive: b.receive, Redelivers: b.qos > 0, Lossy: true}
	if !at.Options.Has("qos") {
		o.Formerly = "qos=1 in the address, for a broker without QoS 2; messages can then arrive twice"
	}
	if b.log, b.dir = env.Log, env.Dir; env.DryRun { // do not take over a running gateway's session
		b.client, b.qos, b.dir = b.client+"-try", 0, ""
	}
	if b.qos == 0 {
		b.keep = 0
	}
	return o, nil
}

// options lists the valid address options.
var options = []string{
	"qos", "topic", "client", "keep", "user", "password_file", "tls", "ca", "cert", "key", "version",
}

func newBroker(s *settings.Source, at settings.Address) (*broker, error) {
	if err := errors.Join(at.Switch("tls"), at.Only(options...)); err != nil {
		return nil, err
	}
	address, topic, _ := strings.Cut(at.Target, "/")
	b := &broker{
		address: address, client: "weir-" + s.Name, keep: DefaultKeep, user: at.Options.Get("user"),
		hasID: s.ID != "",
	}
	if topic != "" {
		b.topics = []string{topic}
	}
	b.topics = append(b.topics, at.Options["topic"]...)
	if len(b.topics) == 0 || len(b.topics) > MaxTopics {
		return nil, fmt.Errorf("%d topics, but a source has 1 to %d: write them as "+
			"mqtt:broker:1883/plant/+/kwh?topic=plant/state", len(b.topics), MaxTopics)
	}
	var err error
	if b.filters, err = disjoint(b.topics); err != nil {
		return nil, err
	}
	b.version = at.Options.Get("version")
	if b.version != "" && b.version != version5 && b.version != version311 {
		return nil, fmt.Errorf("version must be %s or %s, not %q", version5, version311, b.version)
	}
	if at.Options.Has("client") {
		b.client = at.Options.Get("client")
	}
	switch qos := at.Options.Get("qos"); qos {
	case "0", "1", "2":
		b.qos = qos[0] - '0'
	case "":
		b.qos = 2
	default:
		return nil, fmt.Errorf("qos must be 0, 1 or 2, not %q", qos)
	}
	if text := at.Options.Get("keep"); text != "" {
		if b.keep, err = time.ParseDuration(text); err != nil || b.keep < 0 {
			return nil, fmt.Errorf("keep must be a time such as 168h, not %q", text)
		}
	}
	if path := at.Options.Get("password_file"); path != "" {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read the password: %w", err)
		}
		b.password = []byte(strings.TrimRight(string(text), "\r\n"))
	}
	if b.messages, err = source.NewMessageSplitter(s.Frame); err != nil {
		return nil, err
	}
	return b, b.parseTLS(at)
}

// parseTLS reads the TLS options, and adds the default port to the address.
func (b *broker) parseTLS(at settings.Address) error {
	ca, cert := at.Options.Get("ca"), at.Options.Get("cert")
	port := "1883"
	if at.Options.Has("tls") || ca != "" || cert != "" {
		port, b.tls = "8883", &tls.Config{MinVersion: tls.VersionTLS12}
	}
	if ca != "" {
		text, err := os.ReadFile(ca)
		if err != nil {
			return fmt.Errorf("read the CA certificate: %w", err)
		}
		b.tls.RootCAs = x509.NewCertPool()
		if !b.tls.RootCAs.AppendCertsFromPEM(text) {
			return fmt.Errorf("%s has no certificate in PEM", ca)
		}
	}
	if cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, at.Options.Get("key"))
		if err != nil {
			return fmt.Errorf("read the certificate: %w", err)
		}
		b.tls.Certificates = []tls.Certificate{pair}
	}
	host, _, err := net.SplitHostPort(b.address)
	if err != nil {
		host = b.address
		b.address = net.JoinHostPort(host, port)
	}
	if b.host = host; host == "" {
		return errors.New("the address has no broker: write it as mqtt:broker:1883/plant/+/kwh")
	}
	return nil
}

// receive receives messages, reconnecting with backoff, until ctx is done.
func (b *broker) receive(ctx context.Context, to source.Receiver) error {
	s, err := newSession(b, to)
	if err != nil {
		return err
	}
	wait, logged := backoff.New(), ""
	for {
		up, err := s.run(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if fatal := (*receiverError)(nil); errors.As(err, &fatal) {
			return fatal.err
		}
		if up {
			wait, logged = backoff.New(), ""
		}
		if text := err.Error(); text != logged { // log a recurring error only once
			b.log("%s: %s; connecting again", b.address, text)
			logged = text
		}
		if wait.Wait(ctx) != nil {
			return nil
		}
	}
}

// receiverError wraps an error from the spool or the state file. Unlike an error from the broker,
// it stops the source.
type receiverError struct{ err error }

func (e *receiverError) Error() string { return e.err.Error() }
