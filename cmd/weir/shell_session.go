package main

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

// FORMER PACKAGE shell lets scripts and people run SQL in a session of a node.
//
//	a terminal -> Prompt: lines, history, help -> statements --> Session -> the wire -> a node
//	a script ------------------------------------ statements --'
//
// In go statements, out come answers with their rows as text. The node runs them as it does those
// of every PostgreSQL client, and signs what they change; what is signed with a key of one's own is
// not for here. The package splits texts as the parser does, and judges none.

// cancelWait is how long a statement may take to end after it was cancelled, before the connection
// is given up.
const cancelWait = 5 * time.Second

// Session is a connection to a node. It runs one statement at a time.
type Session struct {
	to      *pgconn.Config
	conn    *pgconn.PgConn
	notices []string
}

// Answer is what a statement gave.
type Answer struct {
	Tag     string       `json:"tag,omitempty"` // as PostgreSQL has it: INSERT 0 1
	Columns []api.Column `json:"columns,omitempty"`
	Rows    [][]*string  `json:"rows,omitempty"` // text, nil for NULL
	Notices []string     `json:"notices,omitempty"`
}

// Address is where a node takes connections: at the URL postgres://host:port, or one port below
// that of its HTTP API, where weir.toml has it unless somebody moved it.
func Address(node string) (string, error) {
	u, err := url.Parse(node)
	if err != nil {
		return "", fmt.Errorf("the address of the node: %w", err)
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

// Connect opens a session for a role.
func Connect(ctx context.Context, address, role string) (*Session, error) {
	to := url.URL{Scheme: "postgres", User: url.User(role), Host: address, Path: "weir"}
	to.RawQuery = "sslmode=disable&application_name=weir+sql"
	c, err := pgconn.ParseConfig(to.String())
	if err != nil {
		return nil, fmt.Errorf("the address of a session: %w", err)
	}
	s := &Session{to: c}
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

func (s *Session) connect(ctx context.Context) error {
	conn, err := pgconn.ConnectConfig(ctx, s.to)
	if err != nil {
		return refusal(err)
	}
	s.conn = conn
	return nil
}

// Again connects anew if the connection was lost, and reports whether it did: settings and an open
// transaction block are gone then.
func (s *Session) Again(ctx context.Context) (bool, error) {
	if !s.conn.IsClosed() {
		return false, nil
	}
	return true, s.connect(ctx)
}

// Close ends the session.
func (s *Session) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), cancelWait)
	defer cancel()
	_ = s.conn.Close(ctx) // the node ends what the connection had open
}

// InBlock reports whether a transaction block is open, and whether it has failed.
func (s *Session) InBlock() (open, failed bool) {
	status := s.conn.TxStatus()
	return status == 'T' || status == 'E', status == 'E'
}

// Run runs one statement. COPY FROM STDIN reads its rows from in, COPY TO STDOUT writes them to
// out. A refusal is an *api.Error.
func (s *Session) Run(ctx context.Context, text string, in io.Reader, out io.Writer) (
	*Answer, error,
) {
	s.notices = nil
	a := &Answer{}
	switch copies(text) {
	case "stdin":
		tag, err := s.conn.CopyFrom(ctx, in, text)
		a.Tag, a.Notices = tag.String(), s.notices
		return a, refusal(err)
	case "stdout":
		_, err := s.conn.CopyTo(ctx, out, text) // its rows are the whole answer, so no tag
		a.Notices = s.notices
		return a, refusal(err)
	}
	all := s.conn.Exec(ctx, text)
	for all.NextResult() {
		r := all.ResultReader()
		for _, f := range r.FieldDescriptions() {
			a.Columns = append(a.Columns, api.Column{Name: f.Name, Type: shellTypeName(f.DataTypeOID)})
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
			break // Close below has the same error
		}
		a.Tag = tag.String()
	}
	err := all.Close()
	a.Notices = s.notices
	return a, refusal(err)
}

// refusal gives an error of the node the form that those of HTTP have.
func refusal(err error) error {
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

// shellTypeName is how PostgreSQL prints a type, text for those that are printed as text is.
func shellTypeName(oid uint32) string {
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
