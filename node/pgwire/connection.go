package pgwire

import (
	"context"
	"maps"
	"slices"
	"time"

	"weir/stream/value"
)

type connectionKey struct{}

// Connection gives a session access to the state of its protocol connection. PREPARE shares a
// namespace with the Parse message, and DECLARE shares one with the portals of Bind, because
// clients mix SQL and protocol messages. Only the goroutine that serves the connection may use it.
// A nil *Connection is valid and behaves as if it were empty.
type Connection struct{ c *conn }

// ConnectionOf returns the connection from the context of a session or statement, or nil.
func ConnectionOf(ctx context.Context) *Connection {
	c, _ := ctx.Value(connectionKey{}).(*Connection)
	return c
}

// Committed records that a write has committed before the Sync or the end of the Query message.
// From then on a cancel request does not interrupt the sending of rows, and any error says that
// changes remain, because the client would otherwise take it for a rollback.
func (n *Connection) Committed() {
	if n != nil {
		n.c.committed = true
	}
}

// Statement returns the prepared statement with the given name.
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

// NamedStatement describes a prepared statement of a connection.
type NamedStatement struct {
	Name, Text string
	Params     []value.Type
	SQL        bool // created by PREPARE rather than by a Parse message
	At         time.Time
}

// Statements returns all named prepared statements, ordered by name.
func (n *Connection) Statements() (out []NamedStatement) {
	if n == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.c.statements)) {
		if s := n.c.statements[name]; name != "" {
			out = append(out, NamedStatement{name, s.text, s.params, s.sql, s.made})
		}
	}
	return out
}

// Prepare registers a prepared statement under a name. text is the text of the PREPARE statement.
func (n *Connection) Prepare(name, text string, p Prepared) error {
	if n == nil {
		return errorf(stateUnsupported, "there is no connection that could keep a statement")
	}
	if err := n.c.newStatement(name); err != nil {
		return err
	}
	s := &statement{prepared: p, text: text, sql: true, made: time.Now()}
	s.describe()
	if err := n.c.reserveStatement(name, s); err != nil {
		return err
	}
	n.c.putStatement(name, s)
	return nil
}

// Deallocate removes a prepared statement.
func (n *Connection) Deallocate(name string) error {
	if _, err := n.Statement(name); err != nil {
		return err
	}
	n.c.putStatement(name, nil)
	return nil
}

// DeallocateAll removes all prepared statements.
func (n *Connection) DeallocateAll() {
	if n != nil {
		n.c.deallocateAll()
	}
}

// Cursor is a portal that is created by DECLARE and read by FETCH.
type Cursor interface {
	Columns() []Column
	// Describe returns the text of the DECLARE statement, and whether the cursor is scrollable.
	Describe() (text string, scroll bool)
	Close()
}

// DeclaredCursor describes a cursor of a connection.
type DeclaredCursor struct {
	Cursor
	Name string
	Hold bool
	At   time.Time
}

// Declare registers a cursor under a name. The cursor is closed at the end of its transaction. With
// hold, it is closed only if the transaction rolls back.
func (n *Connection) Declare(name string, c Cursor, hold bool) error {
	if n == nil {
		return errorf(stateUnsupported, "there is no connection that could keep a cursor")
	}
	if err := n.c.newPortal(name); err != nil {
		return err
	}
	columns := c.Columns()
	n.c.addPortal(&portal{
		name: name, statement: &statement{columns: columns}, formats: make([]int16, len(columns)),
		cursor: c, began: time.Now(), hold: hold, lasts: hold && n.c.txStatus() == TxIdle,
	})
	return nil
}

// PortalCount returns how many portals and cursors the connection has ever had.
func (n *Connection) PortalCount() int {
	if n == nil {
		return 0
	}
	return n.c.portalCount
}

// ClosePortalsAfter closes the portals and cursors that were created since PortalCount returned a
// count.
func (n *Connection) ClosePortalsAfter(count int) {
	if n == nil {
		return
	}
	for name, p := range n.c.portals {
		if p.number > count {
			n.c.closePortal(name)
		}
	}
}

// EndTransaction closes the portals and cursors of a transaction, except cursors WITH HOLD if it
// has committed.
func (n *Connection) EndTransaction(committed bool) {
	if n == nil {
		return
	}
	for name, p := range n.c.portals {
		if p.lasts = p.lasts || p.hold && committed; !p.lasts {
			n.c.closePortal(name)
		}
	}
}

// Cursor returns the cursor with the given name, or nil.
func (n *Connection) Cursor(name string) Cursor {
	if n == nil || n.c.portals[name] == nil {
		return nil
	}
	return n.c.portals[name].cursor
}

// Cursors returns all cursors, ordered by name.
func (n *Connection) Cursors() (out []DeclaredCursor) {
	if n == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.c.portals)) {
		if p := n.c.portals[name]; p.cursor != nil {
			out = append(out, DeclaredCursor{p.cursor, name, p.hold, p.began})
		}
	}
	return out
}

// Skip discards up to rows rows, or all if rows is 0, from a portal that was created by a Bind
// message, and returns how many it discarded. asyncpg uses MOVE on such portals.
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

// Bound reports whether a Bind message has created a portal with the given name for a statement
// that returns rows.
func (n *Connection) Bound(name string) bool {
	if n == nil || n.c.portals[name] == nil {
		return false
	}
	p := n.c.portals[name]
	return p.cursor == nil && p.statement.columns != nil
}

// CloseCursor closes a cursor.
func (n *Connection) CloseCursor(name string) {
	if n.Cursor(name) != nil {
		n.c.closePortal(name)
	}
}

// Cancel cancels the running statement of another connection, as a CancelRequest does. It reports
// whether that connection exists.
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

// SetVariableSource registers the function that reads session variables by their lower-case names.
// It is called after each statement, to report changes to the client in ParameterStatus messages.
func (n *Connection) SetVariableSource(get func(name string) string) {
	if n != nil {
		n.c.out.variables = get
	}
}
