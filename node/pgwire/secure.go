package pgwire

import (
	"bytes"
	"errors"
	"io"
	"net"
	"time"
)

// What a client begins with that wants encryption, both 8 bytes long: a length and a code.
var (
	sslRequest = []byte{0, 0, 0, 8, 4, 210, 22, 47}
	gssRequest = []byte{0, 0, 0, 8, 4, 210, 22, 48}
)

// tlsHandshake is the first byte of a client that begins with TLS itself.
const tlsHandshake = 0x16

// secure answers requests for encryption. It runs before anything reads ahead: what follows the
// answer belongs to TLS.
func (c *conn) secure() error {
	if err := c.net.SetDeadline(time.Now().Add(c.server.config.Limits.Startup)); err != nil {
		return err
	}
	over := make(chan struct{})
	defer close(over)
	go func() {
		select {
		case <-c.server.stop:
			_ = c.net.SetReadDeadline(time.Now()) // serve says why
		case <-over:
		}
	}()
	raw := c.net
	for range maxNegotiations {
		first := make([]byte, len(sslRequest))
		n, err := io.ReadFull(raw, first[:1])
		if err == nil && first[0] != tlsHandshake {
			var more int
			more, err = io.ReadFull(raw, first[1:])
			n += more
		}
		asked := first[:n]
		switch {
		case err != nil && !errors.Is(err, io.ErrUnexpectedEOF):
			return err
		case n == 1 && asked[0] == tlsHandshake && c.server.config.TLS != nil:
			return c.encrypt(&begun{Conn: raw, First: asked}, true)
		case bytes.Equal(asked, sslRequest) && c.server.config.TLS != nil:
			if _, err := raw.Write([]byte{'S'}); err != nil {
				return err
			}
			return c.encrypt(raw, false)
		case bytes.Equal(asked, sslRequest), bytes.Equal(asked, gssRequest):
			if _, err := raw.Write([]byte{'N'}); err != nil {
				return err
			}
		default:
			c.in.Unread(asked)
			return raw.SetDeadline(time.Time{})
		}
	}
	return fatalf(stateProtocol, "too many encryption requests")
}

// encrypt goes on over TLS.
func (c *conn) encrypt(raw net.Conn, direct bool) error {
	over, err := tlsServer(c.ctx, raw, c.server.config.TLS, direct)
	if err != nil {
		return err
	}
	c.tls, c.certificate = &over.State, over.Certificate
	c.net, c.out.conn = over, over
	return c.net.SetDeadline(time.Time{})
}
