package modbus

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"sync"
	"time"

	"weir/edge/rtu"
	"weir/edge/serialport"
)

const (
	dialTimeout = 5 * time.Second
	// mbapHeader is the size of the header of Modbus TCP without its unit ID.
	mbapHeader = 6
)

// endpoint specifies how devices are reached.
type endpoint struct {
	address string          // path of a port, or host and port
	mode    serialport.Mode // zero for TCP
	rtu     bool
}

func (e endpoint) serial() bool { return e.mode != serialport.Mode{} }

// link carries one exchange at a time to an endpoint. It connects when necessary.
type link struct {
	endpoint
	name  string // key in links
	users int    // guarded by links.mu

	mu          sync.Mutex
	conn        *connection // nil while disconnected
	master      rtu.Master
	transaction uint16 // number of the last Modbus TCP request; continues across connections
}

// links holds the RTU links that sources are using. Two masters on one line would take each other's
// responses.
var links = struct {
	mu     sync.Mutex
	byName map[string]*link
}{byName: map[string]*link{}}

// acquireLink returns a link to an endpoint, which the caller must release.
func acquireLink(e endpoint) (*link, error) {
	if !e.rtu {
		return &link{endpoint: e, users: 1}, nil
	}
	name := e.address
	if e.serial() {
		if target, err := filepath.EvalSymlinks(name); err == nil {
			name = target
		}
	}
	links.mu.Lock()
	defer links.mu.Unlock()
	l := links.byName[name]
	if l == nil {
		l = &link{endpoint: e, name: name}
		links.byName[name] = l
	}
	if l.mode != e.mode {
		return nil, fmt.Errorf("another source uses %s with %s: give all sources on a port the same "+
			"speed and format", e.address, l.mode)
	}
	l.users++
	return l, nil
}

func (l *link) release() {
	links.mu.Lock()
	defer links.mu.Unlock()
	if l.users--; l.users == 0 {
		delete(links.byName, l.name)
		l.disconnect()
	}
}

// exchange sends a unit ID and a PDU, and returns the response in the same form. It has at least
// three bytes.
func (l *link) exchange(ctx context.Context, t rtu.Timing, request []byte) (r []byte, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn == nil {
		if l.conn, err = l.connect(ctx); err != nil {
			return nil, fmt.Errorf("open the line: %w", err)
		}
	}
	l.conn.writeTimeout = t.Timeout
	if l.rtu {
		r, err = l.master.Exchange(ctx, l.conn, t, request)
	} else {
		r, err = l.exchangeTCP(ctx, t.Timeout, request)
	}
	// A silent TCP connection may be dead. A silent port stays open, and therefore locked.
	if err != nil && !(l.serial() && errors.Is(err, rtu.ErrNoResponse)) {
		l.disconnect()
	}
	return r, err
}

// exchangeTCP performs an exchange of Modbus TCP. It skips responses to other transactions, which a
// gateway may forward even on a new connection.
func (l *link) exchangeTCP(
	ctx context.Context, timeout time.Duration, request []byte,
) ([]byte, error) {
	l.transaction++
	frame := binary.BigEndian.AppendUint16(nil, l.transaction)
	frame = binary.BigEndian.AppendUint32(frame, uint32(len(request))) // after the protocol ID, 0
	if err := l.conn.Write(append(frame, request...)); err != nil {
		return nil, err
	}
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for c := l.conn; ; {
		if len(c.unread) >= mbapHeader {
			length := binary.BigEndian.Uint32(c.unread[2:])
			if length < 3 || length > 1+rtu.MaxPDU {
				return nil, errors.New("the response is not Modbus TCP: the device may need the option rtu")
			}
			if end := mbapHeader + int(length); len(c.unread) >= end {
				frame, c.unread = c.unread[:end], c.unread[end:]
				if binary.BigEndian.Uint16(frame) == l.transaction {
					return frame[mbapHeader:], nil
				}
				if waiting.Err() != nil {
					return nil, rtu.ErrNoResponse
				}
				continue
			}
		}
		data, err := c.Read(waiting)
		if err != nil && waiting.Err() != nil {
			return nil, rtu.ErrNoResponse
		}
		if err != nil {
			return nil, err
		}
		c.unread = append(c.unread, data...)
	}
}

func (l *link) connect(ctx context.Context) (*connection, error) {
	c := &connection{received: make(chan []byte, 16)}
	var err error
	if l.serial() {
		c.stream, err = serialport.OpenTTY(l.address, l.mode, serialport.TTYOptions{})
	} else {
		c.stream, err = (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", l.address)
	}
	if err != nil {
		return nil, err
	}
	go c.receive()
	return c, nil
}

func (l *link) disconnect() {
	if l.conn != nil {
		_ = l.conn.stream.Close() // nothing of value is left to write
		for range l.conn.received {
		}
		l.conn = nil
	}
}

// connection is an open port or TCP connection. It implements rtu.Line.
type connection struct {
	stream interface {
		io.ReadWriteCloser
		SetWriteDeadline(t time.Time) error
	}
	writeTimeout time.Duration
	received     chan []byte // closed after err is set
	err          error
	unread       []byte // received part of the next Modbus TCP response
}

// receive reads the stream until it fails. A port has no read deadlines.
func (c *connection) receive() {
	defer close(c.received)
	for buf := make([]byte, 4096); c.err == nil; {
		var n int
		if n, c.err = c.stream.Read(buf); n > 0 {
			c.received <- bytes.Clone(buf[:n])
		}
	}
}

func (c *connection) Write(frame []byte) error {
	if err := c.stream.SetWriteDeadline(time.Now().Add(c.writeTimeout)); err != nil {
		return err
	}
	_, err := c.stream.Write(frame)
	return err
}

func (c *connection) Read(ctx context.Context) ([]byte, error) {
	data, open := []byte(nil), false
	select {
	case data, open = <-c.received:
	case <-ctx.Done():
		select {
		case data, open = <-c.received:
		default:
			return nil, ctx.Err()
		}
	}
	if !open {
		return nil, fmt.Errorf("the connection has ended: %w", c.err)
	}
	return data, nil
}
