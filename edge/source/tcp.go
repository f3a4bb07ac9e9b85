package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"weir/edge/frame"
	"weir/edge/settings"
	"weir/internal/backoff"
)

const (
	// maxClients is the maximum number of concurrent connections. Further ones wait.
	maxClients = 256
	// keepalive is the idle time before a TCP keepalive probe is sent.
	keepalive = time.Minute
	// ackWait is the timeout for writing acknowledgements to a sender that does not read them.
	ackWait = 10 * time.Second
	// dialWait is the timeout for connecting to a device.
	dialWait = 10 * time.Second
)

// tcp is the tcp: source. Its counters appear in the gateway's status.
type tcp struct {
	env       Env
	rule      frame.Rule
	ack       []byte
	address   string
	connected atomic.Int64
	broken    atomic.Int64
}

// OpenTCP implements Open for TCP, in either direction:
//
//	tcp:4001?ack=%06            listen, and acknowledge each record once it is durable
//	tcp:10.0.0.7:4001?connect   connect to a listening device
//
// With ack no record is lost, because the sender retains it until it is acknowledged. Without ack,
// data in transit is lost when the gateway or the connection ends. While the spool is full, the
// source stops reading, which makes senders wait.
func OpenTCP(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Instance, error) {
	if err := errors.Join(at.Switch("connect"), at.Only("connect", "ack")); err != nil {
		return nil, err
	}
	rule, err := frame.Parse(s.Frame)
	if err != nil {
		return nil, err
	}
	t := &tcp{env: env, rule: rule, ack: []byte(at.Options.Get("ack")), address: at.Target}
	receive := t.connect
	if !at.Options.Has("connect") {
		receive = t.listen
		t.address, err = at.Listen()
	} else if _, _, e := net.SplitHostPort(at.Target); e != nil {
		err = fmt.Errorf("%q is not an address to connect to: write it as tcp:10.0.0.7:4001?connect",
			at.Target)
	}
	if err != nil {
		return nil, err
	}
	counters := func() map[string]int64 {
		return map[string]int64{"connected": t.connected.Load(), "broken": t.broken.Load()}
	}
	return &Instance{
		Receive: receive, Counters: counters, Redelivers: true,
		Lossy: len(t.ack) == 0, Noisy: len(t.ack) == 0,
	}, nil
}

// listen accepts and serves connections until ctx is done.
func (t *tcp) listen(ctx context.Context, to Receiver) error {
	config := net.ListenConfig{KeepAlive: keepalive}
	l, err := config.Listen(ctx, "tcp", t.address)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	defer l.Close()
	var clients sync.WaitGroup
	defer clients.Wait()
	slots := make(chan struct{}, maxClients)
	wait := backoff.New()
	for {
		slots <- struct{}{}
		conn, err := l.Accept()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil { // for example, too many open files
			<-slots
			t.env.Log("accept a connection: %v", err)
			if wait.Wait(ctx) != nil {
				return nil
			}
			continue
		}
		wait.Reset()
		clients.Go(func() {
			defer func() { <-slots }()
			t.serve(ctx, conn, to)
		})
	}
}

// connect maintains a connection to a device, reconnecting with backoff.
func (t *tcp) connect(ctx context.Context, to Receiver) error {
	dialer, wait, logged := net.Dialer{Timeout: dialWait, KeepAlive: keepalive}, backoff.New(), ""
	for ctx.Err() == nil {
		conn, err := dialer.DialContext(ctx, "tcp", t.address)
		if err == nil {
			began := time.Now()
			t.serve(ctx, conn, to)
			if time.Since(began) > keepalive {
				wait, logged = backoff.New(), ""
			}
		} else if text := err.Error(); text != logged && ctx.Err() == nil {
			t.env.Log("%s; trying again", text)
			logged = text
		}
		_ = wait.Wait(ctx) // the loop condition handles cancellation
	}
	return nil
}

// serve receives the records of one connection.
func (t *tcp) serve(ctx context.Context, conn net.Conn, to Receiver) {
	t.connected.Add(1)
	defer t.connected.Add(-1)
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	defer conn.Close()
	cfg := streamConfig{Rule: t.rule, MayTruncate: true, Block: true}
	if len(t.ack) > 0 {
		cfg.Ack = func(records int) error {
			if err := to.Sync(); err != nil {
				return err
			}
			if err := conn.SetWriteDeadline(time.Now().Add(ackWait)); err != nil {
				return err
			}
			_, err := conn.Write(bytes.Repeat(t.ack, records))
			return err
		}
	}
	err := receiveStream(ctx, conn, to, cfg)
	if err != nil && ctx.Err() == nil && !errors.Is(err, net.ErrClosed) {
		t.broken.Add(1)
		t.env.Log("the connection of %s ended: %v", conn.RemoteAddr(), err)
	}
}
