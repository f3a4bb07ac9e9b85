package authn

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"weir/client/api"
	"weir/node/auditlog"
	"weir/node/pgwire"
)

// The methods of authentication in the audit log, in addition to those of pgwire.
const (
	methodTrust       = "trust"
	methodOperator    = "operator"
	methodCertificate = "certificate"
	methodToken       = "token"
	methodTicket      = "ticket"
)

var _ pgwire.LoginMonitor = (*Authenticator)(nil)

// Failures returns the number of logins that were refused because of their credentials.
func (d *Authenticator) Failures() uint64 { return d.failures.Load() }

// Throttle implements pgwire.LoginMonitor. The operator's password cannot be guessed, so it always
// works.
func (d *Authenticator) Throttle(l *pgwire.Login, correct bool) error {
	if l.Operator && correct {
		return nil
	}
	if err := d.throttle.password(fmt.Sprint(l.Addr), l.User, correct); err != nil {
		return authError(err.Error(), "")
	}
	return nil
}

// LoggedIn implements pgwire.LoginMonitor.
func (d *Authenticator) LoggedIn(l *pgwire.Login, refusal *pgwire.Error) {
	if refusal != nil && strings.HasPrefix(refusal.SQLState, "28") {
		d.failures.Add(1)
	}
	d.recordSession(auditlog.Login, l, refusal)
}

// Denied implements pgwire.LoginMonitor.
func (d *Authenticator) Denied(l *pgwire.Login, refusal *pgwire.Error) {
	d.recordSession(auditlog.Denied, l, refusal)
}

func (d *Authenticator) recordSession(kind string, l *pgwire.Login, refusal *pgwire.Error) {
	e := auditlog.Event{
		Kind: kind, Protocol: "postgresql", Client: fmt.Sprint(l.Addr), Method: l.Method, Role: l.User,
		Subject: l.Subject, Name: l.Name,
	}
	switch roles, _ := d.rolesOf(l.TLS); {
	case l.Method == pgwire.MethodPassword && l.Operator:
		e.Method = methodOperator
	case l.Method != "":
	case d.trusts(l.Addr):
		e.Method = methodTrust
	case slices.Contains(roles, l.User):
		e.Method, e.Subject = methodCertificate, keyID(l.TLS)
	}
	if refusal != nil {
		e.Error = refusal.Message
	}
	d.Audit.Record(e)
}

// keyID returns the key of a client's certificate as weir clients list shows it.
func keyID(state *tls.ConnectionState) string {
	return fmt.Sprintf("%x", keyOf(state.PeerCertificates[0]))
}

// requestEvent leaves out the query string, which may have a ticket or the values of rows.
func requestEvent(kind string, r *http.Request, c Caller, failure string) auditlog.Event {
	return auditlog.Event{
		Kind: kind, Protocol: "http", Client: r.RemoteAddr, Method: c.method, Role: c.Role,
		Subject: c.subject, Name: c.name, Action: r.Method + " " + r.URL.Path, Error: failure,
	}
}

// admitted records a login. HTTP has no sessions, so that is a caller's first request in an hour.
func (d *Authenticator) admitted(r *http.Request, c Caller) {
	if c.method != "" &&
		d.throttle.firstInHour(digestOfFields(c.method, c.subject, c.Role, sourceOf(r.RemoteAddr))) {
		d.Audit.Record(requestEvent(auditlog.Login, r, c, ""))
	}
}

// refuse records and answers a request that was not authenticated.
func (d *Authenticator) refuse(w http.ResponseWriter, r *http.Request, c Caller, e *api.Error) {
	kind := auditlog.Login
	if c.method == "" || e.Status == http.StatusForbidden {
		kind = auditlog.Denied
	} else if e.Status == http.StatusUnauthorized {
		d.failures.Add(1)
		if err := d.throttle.invalidToken(r.RemoteAddr); err != nil {
			e.Status, e.Message = http.StatusTooManyRequests, e.Message+"; "+err.Error()
			w.Header().Set("Retry-After", "60")
		}
	}
	d.Audit.Record(requestEvent(kind, r, c, e.Message))
	writeError(w, e)
}

// RequestFailed records the failure of a request that passed Handler, if it lacked a privilege.
func (d *Authenticator) RequestFailed(r *http.Request, sqlState, message string) {
	if sqlState == "42501" || sqlState == "28000" {
		d.Audit.Record(requestEvent(auditlog.Denied, r, CallerOf(r.Context()), message))
	}
}
