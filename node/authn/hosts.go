package authn

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"weir/client/api"
)

// Hosts rejects requests whose Host header is not one of the server's names, to prevent DNS
// rebinding. A foreign web page can make its own name resolve to this machine and so pass the
// same-origin policy, but it cannot change the Host header that the browser sends. IP addresses
// cannot be rebound, and with TLS the browser has already checked the name against the certificate.
func Hosts(names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil && !ownName(r.Host, names) {
			writeError(w, &api.Error{
				Status: http.StatusMisdirectedRequest, SQLState: "28000",
				Message: "the request's Host header does not name this server",
				Hint:    "Connect to localhost, or add the name to names under [listen] in weir.toml.",
			})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// ownName reports whether a Host header is an IP address, localhost or one of names.
func ownName(host string, names []string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"), ".")
	return net.ParseIP(host) != nil || strings.EqualFold(host, "localhost") ||
		slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, host) })
}
