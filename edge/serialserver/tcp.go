package serialserver

import (
	"cmp"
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
	// DefaultClients and MaxClients are the default and maximum number of concurrent clients of an
	// endpoint.
	DefaultClients = 8
	MaxClients     = 64
	// DefaultKeepalive is the default idle time before a keepalive probe. Without probes, a dead
	// connection would occupy a client slot.
	DefaultKeepalive = time.Minute
	// halfCloseLinger is how long a half-closed connection stays open for the last response.
	halfCloseLinger = time.Second
)

// server is an endpoint that accepts TCP connections.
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
	kind    string // endpoint kind, for recordings and logs
	handle  func(context.Context, io.ReadWriter, *serialport.Line, *serialport.Client) error

	mu    sync.Mutex
	conns []*connection // oldest first
}

type connection struct {
	net.Conn
	client     *serialport.Client
	halfClosed bool // half-closed and waiting for its last response
}

func parseTCP(at settings.Address, o *settings.OptionReader) Endpoint {
	return &server{
		address: listenAt(at, o), kind: "tcp", handle: relayRaw,
		clients: o.Number("clients", DefaultClients, 1, MaxClients), kick: o.Bool("kick"),
		idle: o.Duration("idle", 0), alive: o.Duration("keepalive", DefaultKeepalive),
		allow: o.Allowed(), packets: packetOptions(o, 0),
		onOpen: []byte(o.Text("on_open")), onClose: []byte(o.Text("on_close")),
	}
}

func parseRFC2217(at settings.Address, o *settings.OptionReader) Endpoint {
	s := parseTCP(at, o).(*server)
	s.kind = "rfc2217"
	s.handle = rfc2217.Serve
	return s
}

func (s *server) run(ctx context.Context, cfg *Config) error {
	how := net.ListenConfig{KeepAliveConfig: keepalive(s.alive)}
	listener, err := how.Listen(ctx, "tcp", s.address)
	if err != nil {
		return err
	}
	cfg.listens(s.kind, listener.Addr())
	var handlers sync.WaitGroup
	defer handlers.Wait()
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	defer listener.Close()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		from := conn.RemoteAddr().String()
		if at, err := netip.ParseAddrPort(from); err != nil || !s.allow.Allows(at.Addr()) {
			cfg.Log("refused %s, which is not one of the allowed addresses", from)
			conn.Close()
			continue
		}
		c := s.admit(cfg, conn)
		if c == nil {
			cfg.Log("refused %s: %d clients are connected, the limit set by the option clients", from,
				s.clients)
			conn.Close()
			continue
		}
		handlers.Go(func() { s.serveConn(ctx, cfg, c) })
	}
}

func keepalive(after time.Duration) net.KeepAliveConfig {
	return net.KeepAliveConfig{Enable: after > 0, Idle: after, Interval: 10 * time.Second, Count: 3}
}

// admit assigns a client slot to a connection. If all are taken, it evicts a half-closed connection
// or, with kick, the oldest one. It returns nil if no slot is available.
func (s *server) admit(cfg *Config, conn net.Conn) *connection {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.conns) >= s.clients {
		i := slices.IndexFunc(s.conns, func(c *connection) bool { return c.halfClosed })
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

func (s *server) serveConn(ctx context.Context, cfg *Config, c *connection) {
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
		<-c.client.Done() // closed, too slow or evicted
		c.Close()
	}()
	send := func(data []byte) {
		if len(data) > 0 {
			_, _ = c.client.Write(data) // the line itself logs a disconnected port
		}
	}
	send(s.onOpen)
	err := s.handle(ctx, &idleConn{c.Conn, s.idle}, cfg.Line, c.client)
	if errors.Is(err, errHalfClosed) {
		s.mu.Lock()
		c.halfClosed = true
		s.mu.Unlock()
		select {
		case <-time.After(halfCloseLinger):
		case <-c.client.Done():
		}
	}
	send(s.onClose)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		cfg.Log("%s was idle for %v and is disconnected", c.client.Name(), s.idle)
	case ctx.Err() == nil && err != nil && !errors.Is(err, errHalfClosed) &&
		!errors.Is(err, net.ErrClosed) && !errors.Is(err, serialport.ErrClosed):
		cfg.Log("%s: %v", c.client.Name(), err)
	}
}

// relayRaw copies bytes unchanged in both directions.
func relayRaw(
	ctx context.Context, conn io.ReadWriter, _ *serialport.Line, c *serialport.Client,
) error {
	go func() {
		_ = copyPackets(ctx, conn, c)
		c.Close() // unblock copyToLine, which may be waiting for the line
	}()
	read, write := copyToLine(c, conn)
	if write == nil && errors.Is(read, io.EOF) {
		return errHalfClosed
	}
	return cmp.Or(write, read)
}

// copyToLine writes what it reads from r to the line, until reading or writing fails.
func copyToLine(c *serialport.Client, r io.Reader) (read, write error) {
	buf := make([]byte, 4096)
	for read == nil && write == nil {
		var n int
		if n, read = r.Read(buf); n > 0 {
			write = rfc2217.FatalWriteError(c.Write(buf[:n]))
		}
	}
	return read, write
}

// idleConn fails reads once there has been no traffic in either direction for the idle time.
type idleConn struct {
	net.Conn
	idle time.Duration // 0 disables the timeout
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

// errHalfClosed reports that the peer has stopped sending. It may still be reading.
var errHalfClosed = errors.New("the program has ended the connection")

// copyPackets writes the packets of a client to w until either fails.
func copyPackets(ctx context.Context, w io.Writer, c *serialport.Client) (err error) {
	for err == nil {
		var p serialport.Packet
		if p, err = c.Next(ctx); err == nil {
			_, err = w.Write(p.Data)
		}
	}
	return err
}
