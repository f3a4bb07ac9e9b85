package pgwire

import (
	"errors"
	"strings"
	"time"

	"github.com/xdg-go/scram"
)

// Login is a client's attempt to open a session.
type Login struct {
	AuthRequest
	Method        string    // empty if the client was asked for no credentials
	Subject, Name string    // of the holder of a token
	Customer      string    // the value of current_subject(), or ""
	Expires       time.Time // when the session ends; zero means never

	// What the client has authenticated with, for Config.Recheck.
	Verifier *scram.StoredCredentials // of its password
	Token    string                   // of a customer
}

// LoginMonitor limits and records logins.
type LoginMonitor interface {
	// Throttle is told whether a password is correct before the client is. It returns an *Error to
	// refuse the client in either case.
	Throttle(l *Login, correct bool) error
	// LoggedIn is told the outcome of a login: nil, or the error that the client gets.
	LoggedIn(l *Login, refusal *Error)
	// Denied is told of each statement that fails for lack of a privilege.
	Denied(l *Login, refusal *Error)
}

const stateDenied = "42501"

// beginLogin returns the role that a user name asks for.
func (c *conn) beginLogin(user string, operator bool) string {
	c.login.AuthRequest = AuthRequest{
		User: user, Addr: c.net.RemoteAddr(), TLS: c.tls,
		Operator: operator,
	}
	method, role, _ := strings.Cut(user, ":")
	offered := c.server.config.Tokens != nil && (method == MethodOIDC || method == MethodOAuth) ||
		c.server.config.Customers != nil && method == MethodToken
	if offered && role != "" {
		c.login.Method, c.login.User = method, role
	}
	return c.login.User
}

// reportLogin ignores a client that has left, as psql does to prompt for a password.
func (c *conn) reportLogin(err error) {
	refusal, refused := errors.AsType[*Error](err)
	if m := c.server.config.Logins; m != nil && (err == nil || refused && refusal != errDiscovery) {
		m.LoggedIn(&c.login, refusal)
	}
}

// recheckInterval is how long a session that sends and receives nothing outlives its credentials.
const recheckInterval = time.Second

// recheck terminates the connection, and returns why, if its login would no longer succeed.
func (c *conn) recheck() error {
	if c.server.config.Recheck == nil {
		return nil
	}
	err := c.server.config.Recheck(&c.login)
	if err == nil {
		return nil
	}
	e := *wireError(err)
	e.Severity, e.Message = severityFatal, "terminating connection: "+e.Message
	c.terminate(&e)
	return &e
}

// watchLogin rechecks the login until the connection ends.
func (c *conn) watchLogin() {
	tick := time.NewTicker(recheckInterval)
	defer tick.Stop()
	for {
		select {
		case <-c.ctx.Done():
			return
		case <-tick.C:
			if c.recheck() != nil {
				return
			}
		}
	}
}

// fatal turns an error into one that ends the connection.
func fatal(err error) error {
	if err == nil {
		return nil
	}
	e := *wireError(err)
	e.Severity = severityFatal
	return &e
}
