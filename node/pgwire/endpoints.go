package pgwire

import (
	"crypto/tls"
	"net/netip"
)

// Endpoints describes a connection and its server, for the system catalogs.
type Endpoints struct {
	Server, Client netip.AddrPort       // invalid unless the connection uses TCP
	TLS            *tls.ConnectionState // nil if it is not encrypted
	OffersTLS      bool
	MaxSessions    int // 0 without a connection
}

// Endpoints describes the connection.
func (n *Connection) Endpoints() Endpoints {
	if n == nil {
		return Endpoints{}
	}
	config := &n.c.server.config
	e := Endpoints{TLS: n.c.tls, OffersTLS: config.TLS != nil, MaxSessions: config.Limits.Connections}
	e.Server, _ = netip.ParseAddrPort(n.c.net.LocalAddr().String())
	e.Client, _ = netip.ParseAddrPort(n.c.net.RemoteAddr().String())
	return e
}
