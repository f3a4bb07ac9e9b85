package authn

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"weir/client/api"
)

// Hosts refuses requests that call the server by a name that is not its own. A page of another
// site can let its name lead to this machine (DNS rebinding), and is of the same origin then; it
// cannot change the name under which the browser asks. Addresses are no names, and over TLS the
// certificate has told the browser already.
func Hosts(names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil && !ownName(r.Host, names) {
			refuse(w, &api.Error{
				Status: http.StatusMisdirectedRequest, SQLState: "28000",
				Message: "this is not the server that the request names",
				Hint:    "Ask localhost, or add the name to names under [listen] in weir.toml.",
			})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// ownName reports whether a Host header names this machine: by an address, as localhost, or by
// one of its names.
func ownName(host string, names []string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"), ".")
	return net.ParseIP(host) != nil || strings.EqualFold(host, "localhost") ||
		slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, host) })
}
