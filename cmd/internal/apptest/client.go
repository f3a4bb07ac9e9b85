package apptest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/node"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// result is what a statement has returned.
type result struct {
	columns []string   // nil if it is not a statement that returns rows
	rows    [][]string // in the form of formatCell
	tag     string
}

// connection is a session. It uses no driver, which would take settings from the environment.
type connection struct {
	net.Conn
	*pgproto3.Frontend
	inTransaction bool
}

// network is a sandbox, or a private database of one, with a session for each role that has been
// used.
type network struct {
	*node.Sandbox
	sessions map[string]*connection
	settings map[string][]string // by role, the SET and RESET statements for a new session
	warnings *[]string           // of all databases

	private map[string]*network // by name; after a fork, their Sandbox is nil until they are used
}

func newNetwork(s *node.Sandbox) *network {
	return &network{
		Sandbox: s, sessions: map[string]*connection{}, settings: map[string][]string{},
		warnings: new([]string), private: map[string]*network{},
	}
}

// fork returns a copy of the committed state, whose sessions will have the same settings.
func (n *network) fork() (*network, error) {
	s, err := n.Fork()
	if err != nil {
		return nil, err
	}
	return n.withSandbox(s), nil
}

func (n *network) withSandbox(s *node.Sandbox) *network {
	out := newNetwork(s)
	for role, list := range n.settings {
		out.settings[role] = slices.Clone(list)
	}
	for name, db := range n.private {
		out.private[name] = db.withSandbox(nil)
	}
	*out.warnings = slices.Clone(*n.warnings)
	return out
}

func (n *network) close() {
	_ = n.Close() // nothing of a sandbox is kept
}

// query runs a statement in the session of a role. An error of the statement is a *parse.Error.
func (n *network) query(ctx context.Context, role, text string) (*result, error) {
	c := n.sessions[role]
	if c == nil {
		conn := n.Dial()
		c = &connection{Conn: conn, Frontend: pgproto3.NewFrontend(conn, conn)}
		// No other session runs meanwhile, so a wait for a lock would never end.
		_, err := n.exchange(ctx, c, &pgproto3.StartupMessage{
			ProtocolVersion: pgproto3.ProtocolVersion30,
			Parameters:      map[string]string{"user": role, "lock_timeout": "10ms"},
		})
		if list := n.settings[role]; err == nil && list != nil {
			_, err = n.exchange(ctx, c, &pgproto3.Query{String: strings.Join(list, "\n;")})
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		n.sessions[role] = c
	}
	return n.exchange(ctx, c, &pgproto3.Query{String: text})
}

// exchange sends a message, and reads the response until the server is ready again.
func (n *network) exchange(ctx context.Context, c *connection, m pgproto3.FrontendMessage) (
	*result, error,
) {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	r, refusal := &result{}, error(nil)
	c.Send(m)
	for err := c.Flush(); err == nil; {
		var response pgproto3.BackendMessage
		response, err = c.Receive()
		switch m := response.(type) {
		case *pgproto3.RowDescription:
			r.columns = []string{}
			for _, f := range m.Fields {
				r.columns = append(r.columns, formatCell(string(f.Name)))
			}
		case *pgproto3.DataRow:
			r.rows = append(r.rows, formatRow(m.Values))
		case *pgproto3.CommandComplete:
			r.tag = string(m.CommandTag)
		case *pgproto3.NoticeResponse:
			if m.Severity == "WARNING" {
				*n.warnings = append(*n.warnings, m.Message)
			}
		case *pgproto3.CopyInResponse:
			c.Send(&pgproto3.CopyFail{Message: "a test has no standard input; use INSERT"})
			err = c.Flush()
		case *pgproto3.ErrorResponse:
			refusal = &parse.Error{
				SQLState: m.Code, Message: m.Message, Detail: m.Detail, Hint: m.Hint, Position: int(m.Position),
			}
		case *pgproto3.ReadyForQuery:
			c.inTransaction = m.TxStatus != 'I'
			return r, refusal
		}
	}
	return nil, cmp.Or(refusal, context.Cause(ctx), errors.New("the session has ended"))
}

func formatRow(values [][]byte) []string {
	row := make([]string, len(values))
	for i, v := range values {
		if row[i] = null; v != nil {
			row[i] = formatCell(string(v))
		}
	}
	return row
}

// admin is like query for a statement that needs the admin key of an organisation.
func (n *network) admin(ctx context.Context, org, text string) error {
	err := n.Admin(ctx, org, text)
	if rej := tx.AsReject(err); rej != nil {
		return &parse.Error{
			SQLState: rej.SQLState, Message: rej.Message, Detail: rej.Detail, Hint: rej.Hint,
		}
	}
	return err
}

// agree has org propose a script for a collective, and all whose votes it needs approve it. role is
// "" for a script that creates a joint role.
func (n *network) agree(ctx context.Context, org, role, script string) error {
	call := "CALL propose(" + sqlquote.Literal(script)
	if role != "" {
		call += ", role => " + sqlquote.Literal(role)
	}
	for err := n.admin(ctx, org, call+")"); ; {
		if err != nil {
			return err
		}
		id, voter := n.Awaited()
		if voter == "" {
			return nil
		}
		if err = n.admin(ctx, voter, fmt.Sprintf("CALL vote(%d, true)", id)); err != nil {
			_ = n.admin(ctx, org, fmt.Sprintf("CALL vote(%d, false)", id)) // withdraws it
		}
	}
}

// needsAdminKey reports whether a session could not run a statement.
func needsAdminKey(it *item) bool {
	verb, i := it.verb()
	switch verb {
	case "create", "alter", "drop":
		return it.words(i+1, "role") || it.words(i+1, "user") || it.words(i+1, "system") ||
			it.words(i+1, "database")
	case "grant", "revoke":
		return it.find("on") < 0
	}
	if verb != "call" {
		return false
	}
	list, err := parse.Classify(it.text)
	return err == nil && bind.CallsBuiltIn(&list[0])
}

// run runs a statement as a role, by whichever means that role has on a real network.
func (n *network) run(ctx context.Context, role string, it *item) (*result, error) {
	org, collective := n.Role(role)
	verb, _ := it.verb()
	done, sets := &result{tag: strings.ToUpper(verb)}, verb == "set" || verb == "reset"
	switch c := n.sessions[role]; {
	case sets, c != nil && c.inTransaction: // anything else would not be part of the transaction
	case it.words(0, "create", "role") && it.words(3, "joint", "(") && len(it.tokens) > 5:
		return done, n.agree(ctx, it.tokens[5].Text, "", it.text)
	case collective && !readOnly(it):
		if _, err := parse.Classify(it.text); err != nil { // only this error has a position
			return nil, err
		}
		return done, n.agree(ctx, org, role, strings.Join(append(slices.Clip(n.settings[role]), it.text),
			"\n;"))
	case org == role && needsAdminKey(it):
		return done, n.admin(ctx, org, it.text)
	}
	r, err := n.query(ctx, role, it.text)
	if err == nil && sets && !n.sessions[role].inTransaction {
		n.settings[role] = append(n.settings[role], it.text)
	}
	return r, err
}

func readOnly(it *item) bool {
	list, err := parse.Classify(it.text)
	return err == nil && len(list) == 1 && list[0].ReadOnly()
}
