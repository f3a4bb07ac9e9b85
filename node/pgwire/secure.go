package pgwire

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"time"
)

// The messages with which a client requests encryption. Each is a 4-byte length and a 4-byte code.
var (
	sslRequest = []byte{0, 0, 0, 8, 4, 210, 22, 47}
	gssRequest = []byte{0, 0, 0, 8, 4, 210, 22, 48}
)

// tlsHandshake is the first byte from a client that uses direct TLS negotiation.
const tlsHandshake = 0x16

// negotiateTLS answers requests for encryption. It must run before the reader starts, because the
// bytes after the answer belong to the TLS handshake.
func (c *conn) negotiateTLS() error {
	if err := c.net.SetDeadline(time.Now().Add(c.server.config.Limits.Startup)); err != nil {
		return err
	}
	over, raw := make(chan struct{}), c.net
	var watcher sync.WaitGroup
	defer watcher.Wait() // or it could end a read of the session, and with it a running statement
	defer close(over)
	watcher.Go(func() {
		select {
		case <-c.server.stop:
			_ = raw.SetReadDeadline(time.Now()) // serve reports the reason
		case <-over:
		}
	})
	for range maxNegotiations {
		first := make([]byte, len(sslRequest))
		n, err := io.ReadFull(raw, first[:1])
		if err == nil && first[0] != tlsHandshake {
			var more int
			more, err = io.ReadFull(raw, first[1:])
			n += more
		}
		request := first[:n]
		switch {
		case err != nil && !errors.Is(err, io.ErrUnexpectedEOF):
			return err
		case n == 1 && request[0] == tlsHandshake && c.server.config.TLS != nil:
			return c.startTLS(&prefixedConn{Conn: raw, prefix: request}, true)
		case bytes.Equal(request, sslRequest) && c.server.config.TLS != nil:
			if _, err := raw.Write([]byte{'S'}); err != nil {
				return err
			}
			return c.startTLS(raw, false)
		case bytes.Equal(request, sslRequest), bytes.Equal(request, gssRequest):
			if _, err := raw.Write([]byte{'N'}); err != nil {
				return err
			}
		default:
			c.in.Unread(request)
			return raw.SetDeadline(time.Time{})
		}
	}
	return fatalf(stateProtocol, "too many encryption requests")
}

// startTLS switches the connection to TLS.
func (c *conn) startTLS(raw net.Conn, direct bool) error {
	over, err := tlsServer(c.ctx, raw, c.server.config.TLS, direct)
	if err != nil {
		return err
	}
	c.tls, c.certificate = &over.State, over.Certificate
	c.net, c.out.conn = over, over
	return c.net.SetDeadline(time.Time{})
}
