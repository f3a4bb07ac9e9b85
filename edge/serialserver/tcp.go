package serialserver

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"weir/edge/rfc2217"
	"weir/edge/serialport"
	"weir/edge/settings"
)

const (
	// DefaultClients and MaxClients are how many use an address at once.
	DefaultClients = 8
	MaxClients     = 64
	// DefaultKeepalive is how long a silent connection is trusted: a dead one holds a place.
	DefaultKeepalive = time.Minute
	// answered is how long a client that sends no more may wait for the last answer.
	answered = time.Second
)

// server lets programs use a line by TCP.
type server struct {
	address string
	clients int
	kick    bool
	idle    time.Duration
	alive   time.Duration
	allow   settings.Networks
	packets serialport.Options
	onOpen  []byte
	onClose []byte
	kind    string // as records and logs name it
	talk    func(ctx context.Context, conn net.Conn, l *serialport.Line, c *serialport.Client) error

	mu    sync.Mutex
	conns []*connection // the oldest first
}

type connection struct {
	net.Conn
	client  *serialport.Client
	leaving bool // it only waits for its last answer
}

func parseTCP(at settings.Address, o *settings.SetQuery) Mode {
	return &server{
		address: listenAt(at, o), kind: "tcp", talk: plain,
		clients: o.Number("clients", DefaultClients, 1, MaxClients), kick: o.Yes("kick"),
		idle: o.Duration("idle", 0), alive: o.Duration("keepalive", DefaultKeepalive),
		allow: o.Allowed(), packets: packets(o, 0),
		onOpen: []byte(o.Text("on_open")), onClose: []byte(o.Text("on_close")),
	}
}

func parseRFC2217(at settings.Address, o *settings.SetQuery) Mode {
	s := parseTCP(at, o).(*server)
	s.kind = "rfc2217"
	s.talk = func(ctx context.Context, conn net.Conn, l *serialport.Line, c *serialport.Client) error {
		return rfc2217.ServePeer(ctx, conn, l, c)
	}
	return s
}

func (s *server) run(ctx context.Context, cfg *Config) error {
	how := net.ListenConfig{KeepAliveConfig: keepalive(s.alive)}
	listener, err := how.Listen(ctx, "tcp", s.address)
	if err != nil {
		return err
	}
	cfg.listens(s.kind, listener.Addr())
	var talking sync.WaitGroup
	defer talking.Wait()
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	defer listener.Close()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		from := conn.RemoteAddr().String()
		if at, err := netip.ParseAddrPort(from); err != nil || !s.allow.Has(at.Addr()) {
			cfg.Log("refused %s, which is not one of the allowed addresses", from)
			conn.Close()
			continue
		}
		c := s.take(cfg, conn)
		if c == nil {
			cfg.Log("refused %s: %d clients are connected, as many as may be", from, s.clients)
			conn.Close()
			continue
		}
		talking.Go(func() { s.connected(ctx, cfg, c) })
	}
}

func keepalive(after time.Duration) net.KeepAliveConfig {
	return net.KeepAliveConfig{Enable: after > 0, Idle: after, Interval: 10 * time.Second, Count: 3}
}

// take gives a connection a place, if there is one or the oldest has to leave.
func (s *server) take(cfg *Config, conn net.Conn) *connection {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.conns) >= s.clients {
		i := slices.IndexFunc(s.conns, func(c *connection) bool { return c.leaving })
		if i < 0 && s.kick {
			i = 0
		}
		if i < 0 {
			return nil
		}
		s.conns[i].client.Close()
		s.conns = slices.Delete(s.conns, i, i+1)
	}
	c := &connection{
		Conn: conn, client: cfg.Line.Join(s.kind+" "+conn.RemoteAddr().String(), s.packets),
	}
	s.conns = append(s.conns, c)
	return c
}

func (s *server) connected(ctx context.Context, cfg *Config, c *connection) {
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.conns = slices.DeleteFunc(s.conns, func(o *connection) bool { return o == c })
	}()
	defer c.Close()
	defer c.client.Close()
	stop := context.AfterFunc(ctx, c.client.Close)
	defer stop()
	go func() {
		<-c.client.Done() // it has left, was cut off or has to leave
		c.Close()
	}()
	say := func(what []byte) {
		if len(what) > 0 {
			_, _ = c.client.Write(what) // a port that is absent logs itself
		}
	}
	say(s.onOpen)
	err := s.talk(ctx, &idleConn{c.Conn, s.idle}, cfg.Line, c.client)
	if errors.Is(err, errEnded) {
		s.mu.Lock()
		c.leaving = true
		s.mu.Unlock()
		select {
		case <-time.After(answered):
		case <-c.client.Done():
		}
	}
	say(s.onClose)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		cfg.Log("%s was idle for %v and is disconnected", c.client.Name(), s.idle)
	case ctx.Err() == nil && err != nil && !errors.Is(err, errEnded) &&
		!errors.Is(err, net.ErrClosed) && !errors.Is(err, serialport.ErrClosed):
		cfg.Log("%s: %v", c.client.Name(), err)
	}
}

// plain hands bytes on as they are.
func plain(ctx context.Context, conn net.Conn, _ *serialport.Line, c *serialport.Client) error {
	go func() {
		for {
			p, err := c.Next(ctx)
			if err == nil {
				_, err = conn.Write(p.Data)
			}
			if err != nil {
				c.Close() // who reads may be waiting for the line
				return
			}
		}
	}()
	buf := make([]byte, 4096)
	for {
		n, err := conn.Read(buf)
		if n > 0 {
			if err := rfc2217.Tolerable(c.Write(buf[:n])); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return errEnded
		}
		if err != nil {
			return err
		}
	}
}

// idleConn ends a connection on which nothing passes for a while, in either direction.
type idleConn struct {
	net.Conn
	idle time.Duration // 0: for ever
}

func (c *idleConn) Read(p []byte) (int, error) {
	c.extend()
	return c.Conn.Read(p)
}

func (c *idleConn) Write(p []byte) (int, error) {
	c.extend()
	return c.Conn.Write(p)
}

func (c *idleConn) extend() {
	if c.idle > 0 {
		_ = c.SetReadDeadline(time.Now().Add(c.idle))
	}
}

// errEnded says that a program sends no more. It may still read.
var errEnded = errors.New("the program has ended the connection")
