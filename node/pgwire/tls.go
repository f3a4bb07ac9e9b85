package pgwire

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
)

// FORMER PACKAGE encrypted begins TLS with clients of PostgreSQL's protocol.
//
// In: a connection on which a client wants it. Out: the encrypted one, and the certificate shown.

// protocol has to be named by clients that begin with TLS itself, so that no other is mistaken for
// one of them.
const protocol = "postgresql"

// Conn is an encrypted connection.
type Conn struct {
	*tls.Conn
	State       tls.ConnectionState
	Certificate *x509.Certificate // that the server has shown
}

// tlsServer goes on over TLS. direct: the client has begun with it, without asking.
func tlsServer(
	ctx context.Context, raw net.Conn, settings *tls.Config, direct bool,
) (*Conn, error) {
	settings = settings.Clone()
	settings.NextProtos = []string{protocol}
	var served *tls.Config
	if choose := settings.GetConfigForClient; choose != nil {
		settings.GetConfigForClient = func(h *tls.ClientHelloInfo) (*tls.Config, error) {
			now, err := choose(h)
			if err != nil || now == nil {
				return now, err
			}
			served = now.Clone()
			served.NextProtos = settings.NextProtos
			if served.ClientAuth == tls.NoClientCert {
				served.ClientAuth = tls.RequestClientCert // whoever has one may show it
			}
			return served, nil
		}
	}
	c := &Conn{Conn: tls.Server(raw, settings)}
	if err := c.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	c.State = c.ConnectionState()
	if direct && c.State.NegotiatedProtocol != protocol {
		return nil, errors.New("a client began with TLS and did not name its protocol")
	}
	if served == nil {
		served = settings
	}
	if len(served.Certificates) > 0 {
		c.Certificate, _ = x509.ParseCertificate(served.Certificates[0].Certificate[0])
	}
	return c, nil
}

// begun is a connection of which the first bytes have been read.
type begun struct {
	net.Conn
	First []byte
}

// Read gives those first.
func (b *begun) Read(p []byte) (int, error) {
	if len(b.First) == 0 {
		return b.Conn.Read(p)
	}
	n := copy(p, b.First)
	b.First = b.First[n:]
	return n, nil
}
