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

// FORMER PACKAGE tcp is the source tcp: devices connect to the gateway, or the gateway to a device.
//
//	tcp:4001?ack=%06            others connect here, and hear of each record that it is on disk
//	tcp:10.0.0.7:4001?connect   a device that waits for a connection
//
// With ack nothing is lost: a sender keeps a record until it has its receipt. Without it, what was
// under way when the gateway or the connection ended is lost. While the spool is full nothing is
// read, so that senders have to wait.

const (
	// maxClients is how many may be connected at once. Others wait for a place.
	maxClients = 256
	// alive is after how long a silent peer is asked whether it is still there.
	alive = time.Minute
	// ackWait is how long a sender may leave its receipts unread.
	ackWait = 10 * time.Second
	// dialWait is how long a device may take to answer.
	dialWait = 10 * time.Second
)

// tcp is a source. Its counts are for the status.
type tcp struct {
	env       Env
	rule      frame.Rule
	ack       []byte
	address   string
	connected atomic.Int64
	broken    atomic.Int64
}

// OpenTCP implements source.Open.
func OpenTCP(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Opened, error) {
	if err := at.Only("connect", "ack"); err != nil {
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
		err = fmt.Errorf("%q is no address to connect to: write it as tcp:10.0.0.7:4001?connect",
			at.Target)
	}
	if err != nil {
		return nil, err
	}
	return &Opened{Receive: receive, Repeats: true, Notes: func() map[string]int64 {
		return map[string]int64{"connected": t.connected.Load(), "broken": t.broken.Load()}
	}}, nil
}

// listen serves all who connect until ctx ends.
func (t *tcp) listen(ctx context.Context, to Receiver) error {
	config := net.ListenConfig{KeepAlive: alive}
	l, err := config.Listen(ctx, "tcp", t.address)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	defer l.Close()
	var clients sync.WaitGroup
	defer clients.Wait()
	places := make(chan struct{}, maxClients)
	wait := backoff.New()
	for {
		places <- struct{}{}
		conn, err := l.Accept()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil { // such as too many open files
			<-places
			t.env.Log("accept a connection: %v", err)
			if wait.Wait(ctx) != nil {
				return nil
			}
			continue
		}
		wait.Reset()
		clients.Go(func() {
			defer func() { <-places }()
			t.serve(ctx, conn, to)
		})
	}
}

// connect keeps a connection to a device.
func (t *tcp) connect(ctx context.Context, to Receiver) error {
	dialer, wait, told := net.Dialer{Timeout: dialWait, KeepAlive: alive}, backoff.New(), ""
	for ctx.Err() == nil {
		conn, err := dialer.DialContext(ctx, "tcp", t.address)
		if err == nil {
			began := time.Now()
			t.serve(ctx, conn, to)
			if time.Since(began) > alive {
				wait, told = backoff.New(), ""
			}
		} else if text := err.Error(); text != told && ctx.Err() == nil {
			t.env.Log("%s; trying again", text)
			told = text
		}
		_ = wait.Wait(ctx) // the loop looks at ctx
	}
	return nil
}

// serve takes what one peer sends.
func (t *tcp) serve(ctx context.Context, conn net.Conn, to Receiver) {
	t.connected.Add(1)
	defer t.connected.Add(-1)
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	defer conn.Close()
	cfg := streamConfig{Rule: t.rule, Breaks: true, Hold: true}
	if len(t.ack) > 0 {
		cfg.Taken = func(records int) error {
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
	err := pass(ctx, conn, to, cfg)
	if err != nil && ctx.Err() == nil && !errors.Is(err, net.ErrClosed) {
		t.broken.Add(1)
		t.env.Log("the connection of %s ended: %v", conn.RemoteAddr(), err)
	}
}
