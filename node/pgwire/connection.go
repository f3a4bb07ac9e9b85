package pgwire

import (
	"context"
	"maps"
	"slices"
	"time"

	"weir/stream/value"
)

type connectionKey struct{}

// Connection is what the statements of a session share with the protocol. PREPARE names statements
// as Parse does, and DECLARE names cursors as Bind does portals: clients mix both. It belongs to
// the goroutine that serves the connection; without one it is nil and has nothing.
type Connection struct{ c *conn }

// ConnectionOf returns the connection of a session or of its statement, by their context.
func ConnectionOf(ctx context.Context) *Connection {
	c, _ := ctx.Value(connectionKey{}).(*Connection)
	return c
}

// OnError registers what happens when the client is sent an error. The wire has errors that no
// statement sees, such as a parameter that does not parse, and they too abort a transaction.
func (n *Connection) OnError(f func()) {
	if n != nil {
		n.c.onError = f
	}
}

// Statement returns the prepared statement of a name.
func (n *Connection) Statement(name string) (Prepared, error) {
	if n == nil {
		return nil, errorf(stateNoStatement, "prepared statement %q does not exist", name)
	}
	s, err := n.c.statement(name)
	if err != nil {
		return nil, err
	}
	return s.prepared, nil
}

// Named is a prepared statement of a connection.
type Named struct {
	Name, Text string
	Params     []value.Type
	SQL        bool // PREPARE has named it, not the protocol
	At         time.Time
}

// Statements are all prepared statements that have a name, by that.
func (n *Connection) Statements() (out []Named) {
	if n == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.c.statements)) {
		if s := n.c.statements[name]; name != "" {
			out = append(out, Named{name, s.text, s.params, s.sql, s.made})
		}
	}
	return out
}

// Prepare names a statement, of which the text is that of PREPARE.
func (n *Connection) Prepare(name, text string, p Prepared) error {
	if n == nil {
		return errorf(stateUnsupported, "there is no connection that could keep a statement")
	}
	if err := n.c.newStatement(name); err != nil {
		return err
	}
	s := &statement{prepared: p, text: text, sql: true, made: time.Now()}
	s.describe()
	n.c.statements[name] = s
	return nil
}

// Deallocate forgets a statement.
func (n *Connection) Deallocate(name string) error {
	if _, err := n.Statement(name); err != nil {
		return err
	}
	delete(n.c.statements, name)
	return nil
}

// DeallocateAll forgets all statements.
func (n *Connection) DeallocateAll() {
	if n != nil {
		clear(n.c.statements)
	}
}

// Cursor is a portal that SQL has declared and SQL reads.
type Cursor interface {
	Columns() []Column
	// About returns the statement that has declared it, and whether it goes backwards too.
	About() (text string, scroll bool)
	Close()
}

// Declared is a cursor of a connection.
type Declared struct {
	Cursor
	Name string
	Hold bool
	At   time.Time
}

// Declare names a cursor. It ends with its transaction; with hold only if that is rolled back.
func (n *Connection) Declare(name string, c Cursor, hold bool) error {
	if n == nil {
		return errorf(stateUnsupported, "there is no connection that could keep a cursor")
	}
	if err := n.c.newPortal(name); err != nil {
		return err
	}
	columns := c.Columns()
	n.c.portals[name] = &portal{
		name: name, statement: &statement{columns: columns}, formats: make([]int16, len(columns)),
		cursor: c, began: time.Now(), hold: hold, lasts: hold && n.c.session.TxStatus() == TxIdle,
	}
	return nil
}

// Cursor returns the cursor of a name, nil if there is none.
func (n *Connection) Cursor(name string) Cursor {
	if n == nil || n.c.portals[name] == nil {
		return nil
	}
	return n.c.portals[name].cursor
}

// Cursors are all cursors, by name.
func (n *Connection) Cursors() (out []Declared) {
	if n == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.c.portals)) {
		if p := n.c.portals[name]; p.cursor != nil {
			out = append(out, Declared{p.cursor, name, p.hold, p.began})
		}
	}
	return out
}

// Skip passes over rows of a portal that the protocol has bound, n at most, 0 for all, as MOVE does
// for asyncpg, and returns how many there were.
func (n *Connection) Skip(name string, rows int) (passed int, err error) {
	if !n.Bound(name) {
		return 0, errorf(stateNoPortal, "cursor %q does not exist", name)
	}
	p := n.c.portals[name]
	if p.finished {
		return 0, nil
	}
	p.start(n.c)
	p.writer.mute = true
	p.run(rows)
	p.writer.mute = false
	return p.writer.sent, p.err
}

// Bound reports whether the protocol has bound a portal of a name, whose statement has rows.
func (n *Connection) Bound(name string) bool {
	if n == nil || n.c.portals[name] == nil {
		return false
	}
	p := n.c.portals[name]
	return p.cursor == nil && p.statement.columns != nil
}

// CloseCursor ends a cursor.
func (n *Connection) CloseCursor(name string) {
	if n.Cursor(name) != nil {
		n.c.closePortal(name)
	}
}

// Cancel ends what another connection of the server runs now, as a CancelRequest does, and reports
// whether there is such a connection.
func (n *Connection) Cancel(pid uint32) bool {
	if n == nil {
		return false
	}
	s := n.c.server
	s.mu.Lock()
	other := s.sessions[pid]
	s.mu.Unlock()
	if other != nil {
		other.cancelRunning()
	}
	return other != nil
}

// Reports lets the client know of the variables of its session: of reads them, by names in lower
// case, whenever a statement has ended.
func (n *Connection) Reports(of func(name string) string) {
	if n != nil {
		n.c.variables = of
	}
}
