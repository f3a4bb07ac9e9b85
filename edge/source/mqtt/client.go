package mqtt

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"
)

const (
	// receiveMaximum is the maximum number of unacknowledged messages in flight.
	receiveMaximum = 1000
	keepAlive      = 30 * time.Second
	// replyWait is how long the broker has to accept a connection or to answer a request.
	replyWait = 10 * time.Second
	// firstFailure is the lowest reason code that reports a failure.
	firstFailure = 0x80
)

// client is a connection to the broker in either version of the protocol.
type client interface {
	// subscribe returns, for each filter, the granted QoS or the reason code of a failure.
	subscribe(ctx context.Context, filters []string, qos byte) ([]byte, error)
	unsubscribe(ctx context.Context, filters []string) error
	// disconnect sends the pending acknowledgements if it can, and closes the connection.
	disconnect()
}

// handler receives the events of a client.
type handler struct {
	message func(m message) // called for one message at a time
	// released is called for the PUBREL of a QoS 2 message. complete sends its PUBCOMP.
	released func(id uint16, complete func() error)
	lost     func(err error)
}

// message is a received PUBLISH packet.
type message struct {
	topic     string
	payload   []byte
	qos       byte
	id        uint16 // packet identifier
	retained  bool   // sent because of a subscription, not because it has just been published
	duplicate bool   // a redelivery
	ack       func() error
}

// terms is what the broker promised when it accepted a connection.
type terms struct {
	version string
	resumed bool // it still has the session
	maxQoS  byte
	keep    time.Duration // its session expiry; MQTT 3.1.1 does not reveal it
}

// refusal is the reason code with which a broker refuses a connection.
type refusal byte

const unsupportedVersion refusal = 0x84

func (r refusal) Error() string { return "the broker refuses the connection: " + reason(byte(r)) }

// reason describes a reason code of MQTT 5.
func reason(code byte) string {
	text := map[byte]string{
		0x84: "it does not speak this version of MQTT", 0x85: "the client's name is not valid",
		0x86: "the user or the password is wrong", 0x87: "not authorized", 0x88: "it is unavailable",
		0x89: "it is busy", 0x8a: "banned", 0x8b: "it is shutting down",
		0x8e: "another program has connected by the same name: give each its own with client=NAME",
		0x8f: "the filter is not valid", 0x97: "over quota",
		0x9e: "no shared subscriptions", 0xa2: "no wildcards",
	}[code]
	return cmp.Or(text, fmt.Sprintf("code %#02x", code))
}

// connect connects with MQTT 5, or else with 3.1.1. Older brokers refuse version 5 in many ways,
// some by closing the connection, so only a clear refusal for another reason prevents the fallback.
func (s *session) connect(ctx context.Context, h handler) (client, terms, error) {
	var first error
	if s.version != version311 {
		conn, err := s.dial(ctx)
		if err != nil {
			return nil, terms{}, err
		}
		c, t, err := s.connect5(ctx, conn, h)
		code, refused := errors.AsType[refusal](err)
		if err == nil || s.version == version5 || refused && code != unsupportedVersion {
			return c, t, err
		}
		first = err
	}
	conn, err := s.dial(ctx)
	if err != nil {
		return nil, terms{}, err
	}
	c, t, err := s.connect311(ctx, conn, h)
	if _, refused := errors.AsType[refusal](err); err != nil && !refused && first != nil {
		err = first
	}
	return c, t, err
}

func (b *broker) dial(ctx context.Context) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: replyWait}
	if b.tls == nil {
		return dialer.DialContext(ctx, "tcp", b.address)
	}
	conf := b.tls.Clone()
	conf.ServerName = b.host
	return (&tls.Dialer{NetDialer: dialer, Config: conf}).DialContext(ctx, "tcp", b.address)
}
