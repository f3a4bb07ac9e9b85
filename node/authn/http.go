package authn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"weir/client/api"
)

// openRoutes need no proof of who asks: what they give proves itself, or is signed, or is what a
// joining member, a producer or a supervisor needs before it has a token.
var openRoutes = []string{
	api.PathHeaders, api.PathWay, api.PathAbove, api.PathReport, // blocks
	api.PathStatus, api.PathAppHash,
	api.PathEvents, api.PathGenesis,
	api.PathNetwork, "/livez", "/readyz", // for supervisors
	api.PathTx, api.PathRelation, api.PathLane, // signed transactions
	"/", // the console, whose pages ask for a token
}

// openFiles opens the paths of the console's files.
const openFiles = "/console/"

func isOpen(path string) bool {
	return slices.Contains(openRoutes, path) || strings.HasPrefix(path, openFiles)
}

// openTables are the system tables that anybody may query who reaches the node: who the members
// are and what they vote on.
var openTables = []string{
	"weir_orgs", "weir_keys", "weir_nodes", "weir_validators", "weir_proposals", "weir_votes",
	"weir_upgrade", // weir doctor asks for it
}

// judged are the routes that judge relation by relation what a caller reads.
var judged = []string{api.PathQuery, api.PathProve, api.PathChanges, api.PathRanges}

// Handler lets requests in, and leaves in their context in whose name they come.
func (d *Doors) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, refusal := d.callerOf(r)
		if refusal != nil {
			refuse(w, refusal)
			return
		}
		c.Still = func() error { return d.still(r, c.Role) }
		next.ServeHTTP(w, r.WithContext(with(r.Context(), c)))
	})
}

// still refuses a request that came in in the name of a role, and would not any more.
func (d *Doors) still(r *http.Request, role string) error {
	switch now, refusal := d.callerOf(r); {
	case refusal != nil:
		return refusal
	case role != "" && now.Role != role:
		return unknown("the client's certificate does not stand for "+role+" any more", "")
	}
	return nil
}

func unknown(message, hint string) *api.Error {
	return &api.Error{
		Status: http.StatusUnauthorized, SQLState: "28000", Message: message, Hint: hint,
	}
}

func (d *Doors) callerOf(r *http.Request) (Caller, *api.Error) {
	if text := r.Header.Get("Authorization"); text != "" {
		return d.bearer(r, text)
	}
	roles, err := d.rolesOf(r.TLS)
	switch {
	case err != nil:
		return Caller{}, unknown(err.Error(), "")
	case len(roles) > 0:
		return Caller{Role: roles[0]}, nil
	case d.trusts(remote(r)), d.isMember(r), isOpen(r.URL.Path):
		return Caller{}, nil
	case r.URL.Path == api.PathQuery:
		return Caller{Relations: openTables, Unproven: true}, nil
	}
	return Caller{}, unknown("this node wants to know who asks: send a token",
		"The node's operator makes one with weir token create; programs send it as "+
			"Authorization: Bearer.")
}

// bearer is the caller that a token stands for.
func (d *Doors) bearer(r *http.Request, text string) (Caller, *api.Error) {
	kind, token, _ := strings.Cut(text, " ")
	digest, ok := digestOf(strings.TrimSpace(token))
	if !ok || !strings.EqualFold(kind, "Bearer") {
		return Caller{}, unknown("the request has no token of this network in Authorization", "")
	}
	for _, t := range d.tokens.read() {
		if t.Digest != digest {
			continue
		}
		if !t.Expires.IsZero() && time.Now().After(t.Expires) {
			return Caller{}, unknown("the token "+t.ID()+" expired on "+
				t.Expires.UTC().Format(time.DateTime), "")
		}
		if t.Relations != nil && !isOpen(r.URL.Path) &&
			!slices.Contains(judged, r.URL.Path) {
			return Caller{}, &api.Error{
				Status: http.StatusForbidden, SQLState: "42501",
				Message: "a token for single relations is good for queries, changes and proofs alone",
			}
		}
		return Caller{Role: t.Role, Relations: t.Relations}, nil
	}
	return Caller{}, unknown("this node does not know the token",
		"It was revoked, or is that of another node.")
}

// isMember reports whether the node of a member asks, by the certificate that it shows.
func (d *Doors) isMember(r *http.Request) bool {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 || valid(r.TLS.PeerCertificates[0]) != nil {
		return false
	}
	shown := r.TLS.PeerCertificates[0]
	return slices.ContainsFunc(d.members.read(), func(m member) bool { return m.cert.Equal(shown) })
}

// Asks makes a server ask clients for a certificate, which they need not have. It names the
// members' alone, so that browsers do not offer their owners' own.
func (d *Doors) Asks(c *tls.Config) *tls.Config {
	if c == nil || c.GetConfigForClient == nil {
		return c
	}
	c = c.Clone()
	choose := c.GetConfigForClient
	c.GetConfigForClient = func(h *tls.ClientHelloInfo) (*tls.Config, error) {
		now, err := choose(h)
		if err != nil || now.ClientAuth != tls.NoClientCert {
			return now, err
		}
		now = now.Clone()
		now.ClientAuth, now.ClientCAs = tls.RequestClientCert, x509.NewCertPool()
		for _, m := range d.members.read() {
			now.ClientCAs.AddCert(m.cert)
		}
		return now, nil
	}
	return c
}

// remote is where a request comes from.
func remote(r *http.Request) net.Addr { return address(r.RemoteAddr) }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

func refuse(w http.ResponseWriter, e *api.Error) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if e.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	w.WriteHeader(e.Status)
	_ = json.NewEncoder(w).Encode(e) // a failure means that the caller is gone
}

// Role is the role in whose name a request comes, "" for nobody's.
func Role(ctx context.Context) string { return CallerOf(ctx).Role }
