package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"

	"weir/client/api"
)

// cancelWait is how long a cancelled statement may take to finish before the connection is closed.
const cancelWait = 5 * time.Second

// session is a PostgreSQL wire connection to a node, which weir sql uses for scripts and for the
// prompt. It runs one statement at a time. The node executes the statements like those of any
// PostgreSQL client and signs their changes, so this path is not used for statements signed with
// the user's own key.
type session struct {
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
					text := string(v)
					row[i] = &text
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
	if name := names[oid]; name != "" {
		return name
	}
	return "text"
}
