package authn

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"weir/client/api"
)

// openRoutes need no authentication. They serve what verifies headers, show that the node is alive,
// or take transactions, which their signatures authenticate.
var openRoutes = []string{
	api.PathHeaders, api.PathWay, api.PathAbove, api.PathReport, // headers
	api.PathStatus, api.PathAppHash, api.PathCosignatures, api.PathHeaderLog,
	api.PathEvents, api.PathGenesis, api.PathOpenAPI,
	api.PathNetwork, "/livez", "/readyz", // for supervisors
	api.PathTx, api.PathCall, // signed transactions
	"/", PathSignIn, // the console, whose pages ask for a token
}

// openFiles is the path prefix of the console's static files, which need no authentication.
const openFiles = "/console/"

func isOpen(path string) bool {
	return slices.Contains(openRoutes, path) || strings.HasPrefix(path, openFiles)
}

// scopedRoutes are the routes that check the caller's access relation by relation. Only these, and
// the open routes, accept a token that is limited to certain relations.
var scopedRoutes = []string{
	api.PathQuery, api.PathProve, api.PathWhy, api.PathChanges, api.PathTickets, api.PathRanges,
	api.PathLink, api.PathRelation, api.PathLane,
}

// Handler authenticates each request and stores its Caller in the request's context.
func (d *Authenticator) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived := time.Now()
		c, apiErr := d.callerOf(r, arrived)
		if apiErr == nil && !isOpen(r.URL.Path) { // a node that is catching up may lack the role
			apiErr = d.checkStanding(r.TLS, c.Role)
		}
		if apiErr != nil {
			d.refuse(w, r, c, apiErr)
			return
		}
		d.admitted(r, c)
		c.Recheck = func() error { return d.recheck(r, arrived, c) }
		if r := r.WithContext(withCaller(r.Context(), c)); r.URL.Path == api.PathChanges {
			serveWhileValid(next, w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}

// recheck returns an error if a request that authenticated as c would no longer do so.
func (d *Authenticator) recheck(r *http.Request, arrived time.Time, c Caller) error {
	if apiErr := d.checkStanding(r.TLS, c.Role); apiErr != nil {
		return apiErr
	}
	if !c.expires.IsZero() { // an OpenID token cannot be revoked
		if apiErr := c.checkExpiry(); apiErr != nil {
			return apiErr
		}
		return nil
	}
	switch now, apiErr := d.callerOf(r, arrived); {
	case apiErr != nil:
		return apiErr
	case c.Role != "" && (now.Role != c.Role || now.Subject != c.Subject):
		return unauthorized("the client's certificate no longer authenticates role "+c.Role, "")
	}
	return nil
}

func unauthorized(message, hint string) *api.Error {
	return &api.Error{
		Status: http.StatusUnauthorized, SQLState: "28000", Message: message, Hint: hint,
	}
}

func (d *Authenticator) callerOf(r *http.Request, arrived time.Time) (Caller, *api.Error) {
	if text := r.Header.Get("Authorization"); text != "" {
		c, apiErr := d.bearer(r, text)
		c.method = cmp.Or(c.method, methodToken)
		return c, apiErr
	}
	if ticket := ticketOf(r); ticket != "" {
		c, apiErr := d.redeem(r, ticket, arrived)
		c.method = methodTicket
		return c, apiErr
	}
	roles, err := d.rolesOf(r.TLS)
	operator, isOperator := d.operatorRole(r)
	switch {
	case err != nil:
		return Caller{method: methodCertificate, subject: keyID(r.TLS)}, unauthorized(err.Error(), "")
	case len(roles) > 0:
		return Caller{Role: roles[0], method: methodCertificate, subject: keyID(r.TLS)}, nil
	case operator != "":
		return Caller{Role: operator, method: methodOperator}, nil
	}
	switch subject, refusal := d.certifiedSubject(r.TLS); {
	case subject != "":
		return Caller{
			Role: d.customers.Role, Subject: subject, method: methodCertificate, subject: subject,
		}, nil
	case refusal != nil && !d.isMember(r):
		return Caller{method: methodCertificate, subject: keyID(r.TLS)}, refusal
	case d.trusts(remote(r)):
		return Caller{Role: d.LocalRole(), Trusted: true}, nil
	case isOperator: // before its certificate, which gives no role
		return Caller{Role: d.LocalRole(), Trusted: true, method: methodOperator}, nil
	case d.isMember(r):
		return Caller{Trusted: true, method: methodCertificate, subject: keyID(r.TLS)}, nil
	case isOpen(r.URL.Path):
		return Caller{}, nil
	}
	return Caller{}, unauthorized("this node requires authentication: send a token",
		d.tokenHint+" as Authorization: Bearer.")
}

// bearer returns the caller for a bearer token.
func (d *Authenticator) bearer(r *http.Request, text string) (Caller, *api.Error) {
	kind, token, _ := strings.Cut(text, " ")
	token = strings.TrimSpace(token)
	if d.Provider != nil && strings.EqualFold(kind, "Bearer") &&
		!strings.HasPrefix(token, TokenPrefix) {
		return d.oidcCaller(d.Provider.Verify(r.Context(), token))
	}
	if _, ok := customerPayload(token); ok && strings.EqualFold(kind, "Bearer") {
		c, _, refusal := d.customerBearer(token)
		return c, refusal
	}
	digest, ok := digestOf(token)
	if !ok || !strings.EqualFold(kind, "Bearer") {
		return Caller{}, unauthorized("the Authorization header does not contain a Weir bearer token", "")
	}
	for _, t := range d.tokens.read() {
		if t.Digest != digest {
			continue
		}
		c, apiErr := t.caller()
		if apiErr != nil {
			return Caller{}, apiErr
		}
		if only := t.OnlyIn(); only != "" && only != databaseOf(r.Context()) {
			return c, &api.Error{
				Status: http.StatusForbidden, SQLState: "42501",
				Message: "the token is for another database",
				Hint:    "That was chosen with weir token create --database, or --relation.",
			}
		}
		if t.Relations != nil && !isOpen(r.URL.Path) &&
			!slices.Contains(scopedRoutes, r.URL.Path) {
			return c, &api.Error{
				Status: http.StatusForbidden, SQLState: "42501",
				Message: "a token that is limited to relations allows only queries, changes and proofs",
			}
		}
		c.signTicket = func(feed url.Values, expires int64) string { return d.ticket(t, feed, expires) }
		return c, nil
	}
	return Caller{}, unauthorized("this node does not know the token",
		"It was revoked, or belongs to another node.")
}

// caller returns the holder of a token, unless it has expired.
func (t Token) caller() (Caller, *api.Error) {
	if !t.Expires.IsZero() && time.Now().After(t.Expires) {
		return Caller{}, unauthorized("the token "+t.ID()+" expired on "+
			t.Expires.UTC().Format(time.DateTime), "")
	}
	return Caller{Role: t.Role, Relations: t.Relations, subject: t.ID()}, nil
}

// isMember reports whether the client presented the certificate of a member's node.
func (d *Authenticator) isMember(r *http.Request) bool {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 ||
		checkValidity(r.TLS.PeerCertificates[0]) != nil {
		return false
	}
	cert := r.TLS.PeerCertificates[0]
	// The certificate of weir org new names its organisation. All certificates name localhost.
	names := slices.DeleteFunc(slices.Clone(cert.DNSNames), func(n string) bool {
		return n == "localhost"
	})
	return slices.ContainsFunc(d.members.read(), cert.Equal) && (d.Removed == nil || !d.Removed(names))
}

// RequestClientCerts returns a configuration that requests an optional client certificate. It lists
// only the certificates of members and of the customers' authorities as acceptable, so that
// browsers do not prompt other users for one.
func (d *Authenticator) RequestClientCerts(c *tls.Config) *tls.Config {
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
		for _, m := range slices.Concat(d.members.read(), d.customerAuthorities()) {
			now.ClientCAs.AddCert(m)
		}
		return now, nil
	}
	return c
}

// remote returns the address from which a request came.
func remote(r *http.Request) net.Addr { return address(r.RemoteAddr) }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

func writeError(w http.ResponseWriter, e *api.Error) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if e.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	w.WriteHeader(e.Status)
	_ = json.NewEncoder(w).Encode(e) // an error means that the client has disconnected
}

// Role returns the role of a request's caller, or "" if it is anonymous.
func Role(ctx context.Context) string { return CallerOf(ctx).Role }
