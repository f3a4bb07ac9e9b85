package mqtt

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"net/url"
	"slices"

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
		SetAutoAckDisabled(true).SetStore(noStore{})
	o.Servers = []*url.URL{{Scheme: "tcp", Host: s.address}}
	o.SetCustomOpenConnectionFn(func(*url.URL, paho.ClientOptions) (net.Conn, error) {
		return completingConn{conn, h.released}, nil
	})
	o.SetConnectionLostHandler(func(_ paho.Client, err error) {
		h.lost(fmt.Errorf("the connection broke: %w", err))
	})
	o.SetDefaultPublishHandler(func(_ paho.Client, m paho.Message) {
		h.message(message{
			topic: m.Topic(), payload: m.Payload(), qos: m.Qos(), id: m.MessageID(),
			retained: m.Retained(), duplicate: m.Duplicate(),
			ack: func() error { m.Ack(); return nil },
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

// completingConn holds back the PUBCOMP packets, which the library sends as soon as it has read a
// release. The library writes each packet with a single call.
type completingConn struct {
	net.Conn
	released func(id uint16, complete func() error)
}

func (c completingConn) Write(b []byte) (int, error) {
	if len(b) != 4 || b[0] != packets.Pubcomp<<4 {
		return c.Conn.Write(b)
	}
	packet := slices.Clone(b)
	c.released(binary.BigEndian.Uint16(b[2:]), func() error {
		_, err := c.Conn.Write(packet)
		return err
	})
	return len(b), nil
}

// noStore implements paho.Store for a client that never publishes. The library's own store would
// keep received messages in memory.
type noStore struct{}

func (noStore) Open()                             {}
func (noStore) Put(string, packets.ControlPacket) {}
func (noStore) Get(string) packets.ControlPacket  { return nil }
func (noStore) All() []string                     { return nil }
func (noStore) Del(string)                        {}
func (noStore) Close()                            {}
func (noStore) Reset()                            {}
