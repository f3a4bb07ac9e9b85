package authn

import (
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"strings"
)

// OwnAddress reports whether a client that dials HOST:PORT, perhaps with a path, reaches this node
// and no other. r is a request that the server has received, and server comes from Server, or is
// nil. The Host header says nothing, because a relay chooses it.
func OwnAddress(address string, r *http.Request, names []string, server *tls.Config) bool {
	listed := func(names []string, name string) bool {
		return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
	}
	if listed(names, address) {
		return true
	}
	host, port, err := net.SplitHostPort(address)
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if err != nil || !isTCP {
		return false
	}
	_, ownPort, _ := net.SplitHostPort(local.String())
	switch ip := net.ParseIP(host); {
	case host == "localhost" || ip.IsLoopback(): // every certificate has these
		return port == ownPort && local.IP.IsLoopback() && (ip == nil || ip.Equal(local.IP))
	case port == ownPort && ip.Equal(local.IP):
		return true
	case port != ownPort && port != "443":
		return false
	case listed(names, host):
		return true
	case server == nil:
		return false
	}
	// A wildcard may also cover the nodes of others, so only the exact names count.
	current, _ := server.GetConfigForClient(nil) // never fails
	return listed(namesOf(current.Certificates[0].Leaf), host)
}
