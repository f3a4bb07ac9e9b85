package pgwire

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
)

// alpnProtocol is the ALPN name that clients must offer with direct TLS negotiation, so that a
// client of another protocol is not mistaken for a PostgreSQL client.
const alpnProtocol = "postgresql"

// tlsConn is an encrypted connection.
type tlsConn struct {
	*tls.Conn
	State       tls.ConnectionState
	Certificate *x509.Certificate // the certificate that the server presented
}

// tlsServer performs the server side of the TLS handshake. direct means that the client started it
// without an SSLRequest.
func tlsServer(
	ctx context.Context, raw net.Conn, settings *tls.Config, direct bool,
) (*tlsConn, error) {
	settings = settings.Clone()
	settings.NextProtos = []string{alpnProtocol}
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
				served.ClientAuth = tls.RequestClientCert // a client certificate is optional
			}
			return served, nil
		}
	}
	c := &tlsConn{Conn: tls.Server(raw, settings)}
	if err := c.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	c.State = c.ConnectionState()
	if direct && c.State.NegotiatedProtocol != alpnProtocol {
		return nil, errors.New("direct TLS connection without the ALPN protocol postgresql")
	}
	if served == nil {
		served = settings
	}
	if len(served.Certificates) > 0 {
		c.Certificate, _ = x509.ParseCertificate(served.Certificates[0].Certificate[0])
	}
	return c, nil
}

// prefixedConn is a connection whose first bytes have already been read.
type prefixedConn struct {
	net.Conn
	prefix []byte
}

// Read returns the prefix before reading from the connection.
func (b *prefixedConn) Read(p []byte) (int, error) {
	if len(b.prefix) == 0 {
		return b.Conn.Read(p)
	}
	n := copy(p, b.prefix)
	b.prefix = b.prefix[n:]
	return n, nil
}
