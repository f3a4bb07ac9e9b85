package sqlshell

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/tlspin"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/pgwire"
)

// cancelWait is how long a cancelled statement may take to finish before the connection is closed.
const cancelWait = 5 * time.Second

// session is a PostgreSQL wire connection to a node, which weir sql uses for scripts and for the
// prompt. It runs one statement at a time. The node executes the statements like those of any
// PostgreSQL client and signs their changes, so this path is not used for statements signed with
// the user's own key.
type session struct {
	node    string // as in Runner.Nodes
	config  *pgconn.Config
	conn    *pgconn.PgConn
	notices []string
}

// result is the result of a statement.
type result struct {
	Tag     string       `json:"tag,omitempty"` // the command tag, such as INSERT 0 1
	Columns []api.Column `json:"columns,omitempty"`
	Rows    [][]*string  `json:"rows,omitempty"` // text, nil for NULL
	Notices []string     `json:"notices,omitempty"`
}

// pgAddress returns the address of a node's PostgreSQL listener. node is either
// postgres://host:port, or the URL of the HTTP API, in which case the default configuration puts
// the listener one port lower.
func pgAddress(node string) (string, error) {
	u, err := url.Parse(node)
	if err != nil {
		return "", fmt.Errorf("invalid node address: %w", err)
	}
	if u.Scheme == "postgres" || u.Scheme == "postgresql" {
		return u.Host, nil
	}
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	if err != nil || port < 2 {
		return "", fmt.Errorf("%s has no port, so the port for PostgreSQL clients is "+
			"unknown: use postgres://host:port", node)
	}
	return net.JoinHostPort(u.Hostname(), strconv.FormatUint(port-1, 10)), nil
}

// dialSession opens a session.
func dialSession(ctx context.Context, c *pgconn.Config) (*session, error) {
	s := &session{config: c}
	c.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		s.notices = append(s.notices, n.Severity+": "+n.Message)
	}
	c.BuildContextWatcherHandler = func(conn *pgconn.PgConn) ctxwatch.Handler {
		return &pgconn.CancelRequestContextWatcherHandler{Conn: conn, DeadlineDelay: cancelWait}
	}
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *session) connect(ctx context.Context) error {
	conn, err := pgconn.ConnectConfig(ctx, s.config)
	if err != nil {
		return toAPIError(err)
	}
	s.conn = conn
	return nil
}

// Reconnect connects again if the connection was lost, and reports whether it did. Settings and any
// open transaction are then lost.
func (s *session) Reconnect(ctx context.Context) (bool, error) {
	if !s.conn.IsClosed() {
		return false, nil
	}
	return true, s.connect(ctx)
}

// Close ends the session.
func (s *session) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), cancelWait)
	defer cancel()
	_ = s.conn.Close(ctx) // the node cleans up after a broken connection too
}

// TxStatus reports whether an explicit transaction is open, and whether it has failed.
func (s *session) TxStatus() (open, failed bool) {
	status := s.conn.TxStatus()
	return status == 'T' || status == 'E', status == 'E'
}

// Run runs one statement. COPY FROM STDIN reads from in, and COPY TO STDOUT writes to out. Errors
// from the node are of type *api.Error.
func (s *session) Run(ctx context.Context, text string, in io.Reader, out io.Writer) (
	*result, error,
) {
	s.notices = nil
	a := &result{}
	switch copyStream(text) {
	case "stdin":
		tag, err := s.conn.CopyFrom(ctx, in, text)
		a.Tag, a.Notices = tag.String(), s.notices
		return a, toAPIError(err)
	case "stdout":
		_, err := s.conn.CopyTo(ctx, out, text) // the rows are the entire output, so omit the tag
		a.Notices = s.notices
		return a, toAPIError(err)
	}
	all := s.conn.Exec(ctx, text)
	for all.NextResult() {
		r := all.ResultReader()
		for _, f := range r.FieldDescriptions() {
			a.Columns = append(a.Columns, api.Column{Name: f.Name, Type: pgTypeName(f.DataTypeOID)})
		}
		for r.NextRow() {
			row := make([]*string, len(a.Columns))
			for i, v := range r.Values() {
				if v != nil {
					row[i] = new(string(v))
				}
			}
			a.Rows = append(a.Rows, row)
		}
		tag, err := r.Close()
		if err != nil {
			break // Close below returns the same error
		}
		a.Tag = tag.String()
	}
	err := all.Close()
	a.Notices = s.notices
	return a, toAPIError(err)
}

// toAPIError converts a PostgreSQL error to the type that the HTTP API uses.
func toAPIError(err error) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return err
	}
	out := &api.Error{SQLState: e.Code, Message: e.Message, Hint: e.Hint}
	if e.Detail != "" {
		out.Message += ": " + e.Detail
	}
	if strings.Contains(e.Where, " function ") { // the messages of COPY say where they occur
		out.Context = e.Where
	}
	return out
}

// pgTypeName returns PostgreSQL's name for a type OID, or "text" for types that are displayed like
// text.
func pgTypeName(oid uint32) string {
	names := map[uint32]string{
		16: "boolean", 17: "bytea", 20: "bigint", 21: "smallint", 23: "integer", 700: "real",
		701: "double precision", 1082: "date", 1083: "time without time zone",
		1114: "timestamp without time zone", 1184: "timestamp with time zone", 1186: "interval",
		1700: "numeric", 2950: "uuid", 3802: "jsonb",
	}
	return cmp.Or(names[oid], "text")
}

// openSession opens a session on the first of the nodes that accepts it. A node is given
// either as the URL of its HTTP API or as postgres://host:port.
func (r *Runner) openSession(ctx context.Context) (s *session, err error) {
	for _, node := range r.Nodes {
		if r.client != nil {
			if err = r.client.Admit(ctx, node); err != nil {
				continue
			}
		}
		var c *pgconn.Config
		if c, err = r.sessionConfig(ctx, node); err != nil {
			return nil, err
		}
		if s, err = dialSession(ctx, c); err == nil {
			s.node = node
			return s, nil
		}
	}
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "28P01" {
		e.Hint = "Put the password into PGPASSWORD or ~/.pgpass, use --home with the node's own " +
			"home, or sign with --key."
	}
	return nil, err
}

// checkSession refuses to use the session once its node is no longer a member's.
func (r *Runner) checkSession(ctx context.Context) error {
	if r.client == nil {
		return nil
	}
	return r.client.Admit(ctx, r.session.node)
}

// sessionConfig returns the address and the credentials for a session. Passwords come from libpq's
// usual sources, except on the home's own node.
func (r *Runner) sessionConfig(ctx context.Context, node string) (*pgconn.Config, error) {
	u, err := url.Parse(node)
	if err != nil {
		return nil, fmt.Errorf("invalid node address: %w", err)
	}
	database, err := cli.DatabaseAt(node)
	if err != nil {
		return nil, err
	}
	to := url.URL{
		Scheme: "postgres", User: url.User(r.Role), Path: cmp.Or(database, client.SharedDatabase),
	}
	params := url.Values{"application_name": {"weir sql"}, "sslmode": {"disable"}}
	var encrypted *tls.Config
	if strings.HasPrefix(u.Scheme, "http") {
		to.Host, encrypted, err = r.locatePG(ctx, node, u)
	} else {
		params.Del("sslmode")
		maps.Copy(params, u.Query())
		to.Host, err = pgAddress(node)
	}
	if err != nil {
		return nil, err
	}
	// Where the node trusts local clients, the session would act for the role, and not for her.
	if subject := r.Subject(); subject != "" {
		return nil, fmt.Errorf("weir sql can only run queries with the token of customer %q: connect "+
			"with psql as the user token:ROLE, with the token as the password", subject)
	}
	to.RawQuery = params.Encode()
	c, err := pgconn.ParseConfig(to.String())
	if err != nil {
		return nil, fmt.Errorf("invalid session address: %w", err)
	}
	if api.AllowsStale(ctx) {
		c.RuntimeParams["weir.max_lag"] = "0"
	}
	if password := r.operatorPassword(node); password != "" {
		c.Password, c.RuntimeParams[pgwire.OperatorParam] = password, "on"
		c.RequireAuth = "none,scram-sha-256" // never send it in the clear
	}
	c.TLSConfig = cmp.Or(encrypted, c.TLSConfig)
	if database != "" {
		c.AfterConnect = requireDatabase(database)
	}
	return c, nil
}

// requireDatabase refuses a session in another database. Nodes take a database that has the name of
// the role for the shared one, since that is the default of libpq.
func requireDatabase(name string) pgconn.AfterConnectFunc {
	return func(ctx context.Context, conn *pgconn.PgConn) error {
		res := conn.ExecParams(ctx, "SELECT pg_catalog.current_database()", nil, nil, nil, nil).Read()
		if res.Err != nil || len(res.Rows) == 1 && string(res.Rows[0][0]) == name {
			return res.Err
		}
		return &pgconn.PgError{Code: "3D000", Message: fmt.Sprintf("database %q does not exist", name)}
	}
}

// operatorPassword returns the password for a node if that is the home's own node, or else "".
func (r *Runner) operatorPassword(node string) string {
	home, err := r.HomeDir()
	if err != nil {
		return ""
	}
	c, err := config.Load(home)
	address, _ := pgAddress(node) // sessionConfig has checked it
	itself, _, _ := client.SplitURL(node)
	own := c.URL() == itself || strings.HasPrefix(node, "postgres") && address == c.Listen.PG
	if err != nil || !own {
		return ""
	}
	password, _ := authn.OperatorPassword(home) // without it, the role's password applies
	return password
}

// locatePG returns the address of the PostgreSQL listener of the node with an HTTP API at u, and
// the TLS configuration for it, if any. It asks the node, and assumes the default port if the
// node does not tell, as when its status needs a token.
func (r *Runner) locatePG(ctx context.Context, node string, u *url.URL) (
	address string, encrypted *tls.Config, err error,
) {
	c, err := r.Connect(node)
	if err != nil {
		return "", nil, err
	}
	defer c.Close()
	if u.Scheme == "https" {
		encrypted = tlspin.ForHost(cmp.Or(c.TLSConfig(), new(tls.Config)), u.Hostname())
	}
	if st, err := c.Status(ctx); err == nil && st.SessionsPort > 0 {
		return net.JoinHostPort(u.Hostname(), strconv.Itoa(st.SessionsPort)), encrypted, nil
	}
	address, err = pgAddress(node)
	return address, encrypted, err
}
