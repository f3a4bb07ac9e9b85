package mqtt

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"sync"

	paho "github.com/eclipse/paho.mqtt.golang"
	"github.com/eclipse/paho.mqtt.golang/packets"
)

// client311 is a client of MQTT 3.1.1.
type client311 struct {
	paho.Client
	conn net.Conn
}

// refusals311 translates the return codes of MQTT 3.1.1 into reason codes.
var refusals311 = map[byte]refusal{1: unsupportedVersion, 2: 0x85, 3: 0x88, 4: 0x86, 5: 0x87}

func (s *session) connect311(ctx context.Context, conn net.Conn, h handler) (client, terms, error) {
	const level = 4 // protocol level of MQTT 3.1.1
	o := paho.NewClientOptions().SetProtocolVersion(level).SetClientID(s.client).
		SetUsername(s.user).SetPassword(string(s.password)).SetCleanSession(s.keep == 0).
		SetKeepAlive(keepAlive).SetConnectTimeout(replyWait).SetAutoReconnect(false).
		SetAutoAckDisabled(true).SetStore(&s.packets311)
	o.Servers = []*url.URL{{Scheme: "tcp", Host: s.address}}
	o.SetCustomOpenConnectionFn(func(*url.URL, paho.ClientOptions) (net.Conn, error) {
		return conn, nil
	})
	o.SetConnectionLostHandler(func(_ paho.Client, err error) {
		h.lost(fmt.Errorf("the connection broke: %w", err))
	})
	o.SetDefaultPublishHandler(func(_ paho.Client, m paho.Message) {
		if m.Qos() == 2 && m.Duplicate() && s.packets311.has(m.MessageID()) {
			m.Ack()
			return
		}
		h.message(message{
			topic: m.Topic(), payload: m.Payload(), qos: m.Qos(), retained: m.Retained(),
			duplicate: m.Duplicate(), ack: func() error {
				if m.Qos() == 2 {
					s.packets311.ids.Store(m.MessageID(), nil)
				}
				m.Ack()
				return nil
			},
		})
	})
	c := client311{paho.NewClient(o), conn}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	ack := c.Connect().(*paho.ConnectToken)
	if ack.Wait(); ack.Error() != nil {
		if code, ok := refusals311[ack.ReturnCode()]; ok {
			return nil, terms{}, code
		}
		return nil, terms{}, fmt.Errorf("connect: %w", cmp.Or(ctx.Err(), ack.Error()))
	}
	if !ack.SessionPresent() {
		s.packets311.ids.Clear()
	}
	return c, terms{version: version311, resumed: ack.SessionPresent(), maxQoS: 2, keep: s.keep}, nil
}

func (c client311) subscribe(ctx context.Context, filters []string, qos byte) ([]byte, error) {
	request := map[string]byte{}
	for _, f := range filters {
		request[f] = qos
	}
	ack := c.SubscribeMultiple(request, nil)
	if err := await(ctx, ack); err != nil {
		return nil, err
	}
	codes := make([]byte, len(filters))
	for i, f := range filters {
		codes[i] = ack.(*paho.SubscribeToken).Result()[f]
	}
	return codes, nil
}

func (c client311) unsubscribe(ctx context.Context, filters []string) error {
	return await(ctx, c.Unsubscribe(filters...))
}

func (c client311) disconnect() {
	const milliseconds = 1000
	c.Disconnect(milliseconds)
	_ = c.conn.Close() // usually closed already
}

func await(ctx context.Context, t paho.Token) error {
	ctx, cancel := context.WithTimeout(ctx, replyWait)
	defer cancel()
	select {
	case <-t.Done():
		return t.Error()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// unreleased holds the IDs of the QoS 2 messages that are stored, and that the broker has not
// released yet. The library would deliver such a message again if its acknowledgement was lost. It
// implements paho.Store only to learn of the releases; a client that never publishes has no packets
// to store.
type unreleased struct{ ids sync.Map }

func (u *unreleased) has(id uint16) bool {
	_, ok := u.ids.Load(id)
	return ok
}

func (u *unreleased) Put(_ string, p packets.ControlPacket) {
	if release, ok := p.(*packets.PubrelPacket); ok {
		u.ids.Delete(release.MessageID)
	}
}

func (*unreleased) Open()                            {}
func (*unreleased) Get(string) packets.ControlPacket { return nil }
func (*unreleased) All() []string                    { return nil }
func (*unreleased) Del(string)                       {}
func (*unreleased) Close()                           {}
func (*unreleased) Reset()                           {}
