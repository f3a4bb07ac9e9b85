package sqlshell

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/pgwire"
)

// openSession opens a session on the first of the nodes that accepts it. A node is given
// either as the URL of its HTTP API or as postgres://host:port.
func (r *Runner) openSession(ctx context.Context) (s *session, err error) {
	for _, node := range r.Nodes {
		var c *pgconn.Config
		if c, err = r.sessionConfig(ctx, node); err != nil {
			return nil, err
		}
		if s, err = dialSession(ctx, c); err == nil {
			return s, nil
		}
	}
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "28P01" {
		e.Hint = "Put the password into PGPASSWORD or ~/.pgpass, use --home with the node's own " +
			"home, or sign with --key."
	}
	return nil, err
}

// sessionConfig returns the address and the credentials for a session. Passwords come from libpq's
// usual sources, except on the home's own node.
func (r *Runner) sessionConfig(ctx context.Context, node string) (*pgconn.Config, error) {
	u, err := url.Parse(node)
	if err != nil {
		return nil, fmt.Errorf("invalid node address: %w", err)
	}
	to := url.URL{Scheme: "postgres", User: url.User(r.Role), Path: "weir"}
	params := url.Values{"application_name": {"weir sql"}, "sslmode": {"disable"}}
	var encrypted *tls.Config
	if strings.HasPrefix(u.Scheme, "http") {
		to.Host, encrypted, err = r.locatePG(ctx, node, u)
	} else {
		params.Del("sslmode")
		for name, values := range u.Query() {
			params[name] = values
		}
		to.Host, err = pgAddress(node)
	}
	if err != nil {
		return nil, err
	}
	to.RawQuery = params.Encode()
	c, err := pgconn.ParseConfig(to.String())
	if err != nil {
		return nil, fmt.Errorf("invalid session address: %w", err)
	}
	if password := r.operatorPassword(node); password != "" {
		c.Password, c.RuntimeParams[pgwire.OperatorParam] = password, "on"
		c.RequireAuth = "none,scram-sha-256" // never send it in the clear
	}
	if c.TLSConfig = cmp.Or(encrypted, c.TLSConfig); encrypted != nil && c.Password == "" {
		// Nodes of older releases encrypt only their HTTP API.
		c.Fallbacks = []*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port}}
	}
	return c, nil
}

// operatorPassword returns the password for a node if that is the home's own node, or else "".
func (r *Runner) operatorPassword(node string) string {
	home, err := r.HomeDir()
	if err != nil {
		return ""
	}
	if c, err := config.Load(home); err != nil || c.URL() != node {
		return ""
	}
	password, _ := authn.OperatorPassword(home) // without it, the role's password applies
	return password
}

// locatePG returns the address of the PostgreSQL listener of the node with an HTTP API at u, and
// the TLS configuration for it, if any. It asks the node, and falls back to pgAddress for older
// releases.
func (r *Runner) locatePG(ctx context.Context, node string, u *url.URL) (
	address string, encrypted *tls.Config, err error,
) {
	c, err := r.Connect(node)
	if err != nil {
		return "", nil, err
	}
	defer c.Close()
	if u.Scheme == "https" {
		encrypted = cmp.Or(c.TLSConfig(), new(tls.Config))
		encrypted.ServerName = u.Hostname()
	}
	if st, err := c.Status(ctx); err == nil && st.SessionsPort > 0 {
		return net.JoinHostPort(u.Hostname(), strconv.Itoa(st.SessionsPort)), encrypted, nil
	}
	address, err = pgAddress(node)
	return address, encrypted, err
}
