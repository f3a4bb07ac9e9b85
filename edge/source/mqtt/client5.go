package mqtt

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"
	paho5 "github.com/eclipse/paho.golang/paho/session/state"
)

// ackInterval is how often the library sends pending acknowledgements.
const ackInterval = 5 * time.Millisecond

// client5 is a client of MQTT 5.
type client5 struct {
	*paho.Client
	acks *ackCounter
}

// ackCounter counts the acknowledgements that the library has yet to send, and holds back its
// answers to releases. Its state lasts for one connection, so it never discards a redelivery.
type ackCounter struct {
	*paho5.State
	unsent   atomic.Int64
	released func(id uint16, complete func() error)
}

func (a *ackCounter) PacketReceived(p *packets.ControlPacket, to chan<- *packets.Publish) error {
	if p.Type != packets.PUBREL {
		return a.State.PacketReceived(p, to)
	}
	a.released(p.PacketID(), func() error { return a.State.PacketReceived(p, to) })
	return nil
}

func (a *ackCounter) Ack(p *packets.Publish) error {
	defer a.unsent.Add(-1)
	return a.State.Ack(p)
}

func (s *session) connect5(ctx context.Context, conn net.Conn, h handler) (client, terms, error) {
	acks := &ackCounter{State: paho5.NewInMemory(), released: h.released}
	c := client5{paho.NewClient(paho.ClientConfig{
		Conn: packets.NewThreadSafeConn(conn), Session: acks, PacketTimeout: replyWait,
		EnableManualAcknowledgment: true, SendAcksInterval: ackInterval,
		OnClientError: func(err error) { h.lost(fmt.Errorf("the connection broke: %w", err)) },
		OnServerDisconnect: func(d *paho.Disconnect) {
			h.lost(fmt.Errorf("the broker ended the connection: %s", reason(d.ReasonCode)))
		},
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){
			func(r paho.PublishReceived) (bool, error) {
				p := r.Packet
				h.message(message{
					topic: p.Topic, payload: p.Payload, qos: p.QoS, id: p.PacketID, retained: p.Retain,
					duplicate: p.Duplicate(), ack: func() error {
						acks.unsent.Add(1)
						return r.Client.Ack(p)
					},
				})
				return true, nil
			},
		},
	}), acks}
	expiry, maxInFlight := uint32(min(s.keep/time.Second, 1<<32-1)), uint16(receiveMaximum)
	ack, err := c.Connect(ctx, &paho.Connect{
		ClientID: s.client, KeepAlive: uint16(keepAlive / time.Second), CleanStart: s.qos == 0,
		UsernameFlag: s.user != "", Username: s.user,
		PasswordFlag: s.password != nil, Password: s.password,
		Properties: &paho.ConnectProperties{SessionExpiryInterval: &expiry, ReceiveMaximum: &maxInFlight},
	})
	switch {
	case ack != nil && ack.ReasonCode >= firstFailure:
		return nil, terms{}, refusal(ack.ReasonCode)
	case err != nil:
		return nil, terms{}, fmt.Errorf("connect: %w", err)
	}
	t := terms{version: version5, resumed: ack.SessionPresent, maxQoS: 2, keep: s.keep}
	if p := ack.Properties; p != nil {
		if p.MaximumQoS != nil {
			t.maxQoS = *p.MaximumQoS
		}
		if p.SessionExpiryInterval != nil && *p.SessionExpiryInterval < expiry {
			t.keep = time.Duration(*p.SessionExpiryInterval) * time.Second
		}
	}
	return c, t, nil
}

func (c client5) subscribe(ctx context.Context, filters []string, qos byte) ([]byte, error) {
	request := &paho.Subscribe{}
	for _, f := range filters {
		request.Subscriptions = append(request.Subscriptions, paho.SubscribeOptions{
			Topic: f, QoS: qos, RetainHandling: 1, // send retained messages only for a new subscription
		})
	}
	ack, err := c.Subscribe(ctx, request)
	if ack == nil {
		return nil, err
	}
	return ack.Reasons, nil
}

func (c client5) unsubscribe(ctx context.Context, filters []string) error {
	ack, err := c.Unsubscribe(ctx, &paho.Unsubscribe{Topics: filters})
	if ack == nil {
		return err
	}
	return nil // the messages of a subscription that the broker refuses to end are discarded
}

func (c client5) disconnect() {
	for end := time.Now().Add(replyWait); c.acks.unsent.Load() > 0 && time.Now().Before(end); {
		select {
		case <-time.After(ackInterval):
		case <-c.Done():
			return
		}
	}
	_ = c.Disconnect(&paho.Disconnect{})
	<-c.Done()
}
