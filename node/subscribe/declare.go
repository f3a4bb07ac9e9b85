package subscribe

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/value"
)

// declare is a prepared DECLARE.
type declare struct {
	*prepared
	st *declareStmt
}

// Columns implements pgwire.Prepared.
func (p *declare) Columns() []pgwire.Column { return nil }

// Execute implements pgwire.Prepared.
func (p *declare) Execute(ctx context.Context, args []value.Datum, _ pgwire.RowWriter) (
	string, error,
) {
	s, name := p.s, p.st.Name
	return "DECLARE CURSOR", s.run(ctx, p.text, func(ctx context.Context) error {
		if s.cursors[name] != nil {
			return &pgwire.Error{SQLState: "42P03", Message: fmt.Sprintf("cursor %q already exists", name)}
		}
		if len(s.cursors) == MaxCursors {
			return &pgwire.Error{
				SQLState: "53400", Message: fmt.Sprintf("the session has reached the fixed limit of %d cursors",
					MaxCursors),
				Hint: "CLOSE those that you do not need.",
			}
		}
		live, r, source, err := p.open(ctx, args)
		if err != nil {
			return err
		}
		c := &cursor{
			form: p.form, source: source, node: s.host.Node, request: r, hold: p.st.Hold,
			inTxn: s.host.TxStatus() != pgwire.TxIdle,
			at:    position{after: r.After, snapshot: r.Snapshot}, live: live,
		}
		if s.wire != nil {
			if err := s.wire.Declare(name, portal{s, c, p.text}, c.hold || !c.inTxn); err != nil {
				c.close()
				return err
			}
		}
		s.cursors[name] = c
		return nil
	})
}

// portal presents a cursor to the wire protocol. Drivers such as psycopg describe a cursor as a
// portal before they fetch from it.
type portal struct {
	s    *connection
	c    *cursor
	text string
}

// Columns implements pgwire.Cursor.
func (p portal) Columns() []pgwire.Column { return p.c.form.columns }

// Describe implements pgwire.Cursor.
func (p portal) Describe() (text string, scroll bool) { return p.text, false }

// Close implements pgwire.Cursor.
func (p portal) Close() { p.s.closeAll(func(c *cursor) bool { return c == p.c }) }
