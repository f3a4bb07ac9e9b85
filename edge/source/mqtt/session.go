package mqtt

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"
	"github.com/eclipse/paho.golang/paho/session/state"

	"weir/edge/frame"
	"weir/edge/source"
)

const (
	// receiveMaximum is the maximum number of unacknowledged messages in flight.
	receiveMaximum = 1000
	// keepAlive is the MQTT keep-alive interval in seconds.
	keepAlive = 30
	dialWait  = 10 * time.Second
	// ackInterval is how often the client sends pending acknowledgements.
	ackInterval    = 5 * time.Millisecond
	fullRetryDelay = time.Second
)

// session is the state that outlives a connection. It tracks received messages, so that QoS 2
// delivers each exactly once.
type session struct {
	*broker
	to    source.Receiver
	state *state.State
}

func newSession(b *broker, to source.Receiver) *session {
	return &session{broker: b, to: to, state: state.NewInMemory()}
}

func (s *session) close() { _ = s.state.Close() }

// run handles one connection. up reports whether the broker accepted it and its subscriptions.
func (s *session) run(ctx context.Context) (up bool, err error) {
	conn, err := s.dial(ctx)
	if err != nil {
		return false, err
	}
	defer conn.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	queue := make(chan *paho.Publish, receiveMaximum)
	var storing sync.Mutex // held while a message is being spooled
	c := paho.NewClient(paho.ClientConfig{
		Conn: packets.NewThreadSafeConn(conn), Session: s.state,
		EnableManualAcknowledgment: true, SendAcksInterval: ackInterval,
		OnClientError: func(err error) { cancel(fmt.Errorf("the connection broke: %w", err)) },
		OnServerDisconnect: func(d *paho.Disconnect) {
			cancel(fmt.Errorf("the broker ended the connection: %s", reason(d.ReasonCode)))
		},
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){
			func(p paho.PublishReceived) (bool, error) {
				storing.Lock()
				defer storing.Unlock()
				if ctx.Err() != nil {
					return true, nil // the broker will redeliver it
				}
				if err := s.store(ctx, p.Packet); err != nil {
					cancel(err)
				} else if p.Packet.QoS > 0 {
					queue <- p.Packet // never blocks: sized for receiveMaximum
				}
				return true, nil
			},
		},
	})
	if err := s.begin(ctx, c); err != nil {
		return false, err
	}
	s.ackLoop(ctx, cancel, c, queue)
	storing.Lock() // acknowledge the last messages, or they would be redelivered
	if s.syncAndAck(c, queue) == nil {
		time.Sleep(10 * ackInterval)
	}
	storing.Unlock()
	_ = c.Disconnect(&paho.Disconnect{})
	<-c.Done()
	return true, context.Cause(ctx)
}

func (s *session) dial(ctx context.Context) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: dialWait}
	if s.tls == nil {
		return dialer.DialContext(ctx, "tcp", s.address)
	}
	conf := s.tls.Clone()
	conf.ServerName = s.host
	return (&tls.Dialer{NetDialer: dialer, Config: conf}).DialContext(ctx, "tcp", s.address)
}

// begin connects, resuming the session, and subscribes.
func (s *session) begin(ctx context.Context, c *paho.Client) error {
	expiry, maxInFlight := uint32(min(s.broker.keep/time.Second, 1<<32-1)), uint16(receiveMaximum)
	connect := &paho.Connect{
		ClientID: s.client, KeepAlive: keepAlive, CleanStart: s.qos == 0,
		Properties: &paho.ConnectProperties{SessionExpiryInterval: &expiry, ReceiveMaximum: &maxInFlight},
	}
	if s.user != "" {
		connect.UsernameFlag, connect.Username = true, s.user
	}
	if s.password != nil {
		connect.PasswordFlag, connect.Password = true, s.password
	}
	if ack, err := c.Connect(ctx, connect); err != nil {
		if ack != nil && ack.ReasonCode >= 0x80 {
			return fmt.Errorf("the broker refuses the connection: %s", reason(ack.ReasonCode))
		}
		return fmt.Errorf("connect: %w", err)
	}
	subscribe := &paho.Subscribe{}
	for _, t := range s.topics {
		subscribe.Subscriptions = append(subscribe.Subscriptions, paho.SubscribeOptions{
			Topic: t, QoS: s.qos, RetainHandling: 1, // send retained messages only for a new subscription
		})
	}
	ack, err := c.Subscribe(ctx, subscribe)
	if ack != nil {
		for i, code := range ack.Reasons {
			if code >= 0x80 {
				err = fmt.Errorf("the broker refuses the topic %q: %s", s.topics[i], reason(code))
				break
			}
		}
	}
	if err != nil {
		_ = c.Disconnect(&paho.Disconnect{})
		<-c.Done()
	}
	return err
}

// reason describes an MQTT reason code.
func reason(code byte) string {
	text := map[byte]string{
		0x84: "it does not speak MQTT 5", 0x85: "the client's name is not valid",
		0x86: "the user or the password is wrong", 0x87: "not authorized", 0x88: "it is unavailable",
		0x89: "it is busy", 0x8a: "banned", 0x8b: "it is shutting down",
		0x8e: "another program has connected by the same name: give each its own with client=NAME",
		0x8f: "the filter is not valid", 0x97: "over quota",
		0x9e: "no shared subscriptions", 0xa2: "no wildcards",
	}[code]
	if text == "" {
		return fmt.Sprintf("code %#02x", code)
	}
	return text
}

// store passes the records of a message to the receiver. With QoS 1 or 2, it waits while the spool
// is full.
func (s *session) store(ctx context.Context, p *paho.Publish) (err error) {
	s.messages.Each(p.Payload, func(f frame.Frame) {
		if err != nil {
			return
		}
		r := f.Record(time.Time{})
		r.Key = []byte(p.Topic)
		err = s.to.Add(r)
		for errors.Is(err, source.ErrFull) && p.QoS > 0 {
			select {
			case <-time.After(fullRetryDelay):
				err = s.to.Add(r)
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		if errors.Is(err, source.ErrFull) {
			err = nil // the spool counts dropped records
		}
	})
	if err != nil && ctx.Err() == nil {
		return &receiverError{err}
	}
	return err
}

// ackLoop acknowledges spooled messages until ctx is done.
func (s *session) ackLoop(
	ctx context.Context, cancel context.CancelCauseFunc, c *paho.Client, queue chan *paho.Publish,
) {
	for {
		select {
		case p := <-queue:
			if err := s.syncAndAck(c, queue, p); err != nil {
				cancel(err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// syncAndAck syncs the spool, and then acknowledges the messages in all, followed by those in the
// queue. One sync thus covers many messages (group commit).
func (s *session) syncAndAck(
	c *paho.Client, queue <-chan *paho.Publish, all ...*paho.Publish,
) error {
	for len(queue) > 0 {
		all = append(all, <-queue)
	}
	if err := s.to.Sync(); err != nil {
		return &receiverError{err}
	}
	for _, p := range all {
		if err := c.Ack(p); err != nil {
			return fmt.Errorf("acknowledge a message: %w", err)
		}
	}
	return nil
}
