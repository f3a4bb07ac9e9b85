package subscribe

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/value"
)

// statement is a statement that this package executes.
type statement struct {
	s    *connection
	part part
}

// Prepare implements pgwire.Statement.
func (t *statement) Prepare(ctx context.Context, oids []uint32) (p pgwire.Prepared, err error) {
	err = t.s.run(ctx, t.part.Text, func(ctx context.Context) error {
		switch st := t.part.Statement.(type) {
		case *subscribeStmt:
			p, err = t.subscribe(ctx, st, oids)
		case *declareStmt:
			var of *prepared
			of, err = t.subscribe(ctx, st.Of, oids)
			p = &declare{of, st}
		case *fetchStmt:
			var c *cursor
			c, err = t.s.cursor(st.Name)
			p = &fetch{t.s, t.part.Text, st, c}
		case *closeStmt:
			tag := "CLOSE CURSOR"
			if st.All {
				tag += " ALL"
			}
			p = t.s.host.Action(t.part.Text, tag, func(context.Context, pgwire.RowWriter) error {
				return t.s.close(st)
			})
		}
		return err
	})
	return p, err
}

// subscribe prepares a SUBSCRIBE, whose query the session prepares.
func (t *statement) subscribe(ctx context.Context, st *subscribeStmt, oids []uint32) (
	*prepared, error,
) {
	if _, err := StateAt(ctx, t.s.host.Node, st.AsOf); err != nil {
		return nil, err
	}
	p, err := t.s.host.Prepare(ctx, st.Query, oids)
	if err != nil {
		return nil, err
	}
	q, err := t.s.host.Bound(ctx, p, nil)
	if err != nil {
		return nil, err
	}
	f, err := newResultFormat(q.State.Catalog(), q.Plan, st)
	if err != nil {
		return nil, err
	}
	out := &prepared{s: t.s, Prepared: p, st: st, text: t.part.Text, form: f}
	if st.Copy != "" {
		p, err := t.s.host.Prepare(ctx, st.Copy, nil)
		if err != nil {
			return nil, err
		}
		out.copy = p.(pgwire.CopyFormatted)
	}
	return out, nil
}

// close executes CLOSE.
func (s *connection) close(st *closeStmt) error {
	c, err := s.cursor(st.Name)
	if err != nil && !st.All {
		return err
	}
	s.closeAll(func(one *cursor) bool { return st.All || one == c })
	return nil
}

// txnEnd wraps a statement of the session that may end an explicit transaction, or DISCARD ALL, in
// order to close the affected cursors.
type txnEnd struct {
	s *connection
	pgwire.Statement
	discards bool
}

// Wrap implements dispatch.Wrapper.
func (t *txnEnd) Wrap(inner pgwire.Statement) { t.Statement = inner }

// Unwrap lets the session see where the transaction of a message ends.
func (t *txnEnd) Unwrap() pgwire.Statement { return t.Statement }

// Prepare implements pgwire.Statement.
func (t *txnEnd) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	p, err := t.Statement.Prepare(ctx, oids)
	if err != nil {
		return nil, err
	}
	return &preparedTxnEnd{p, t}, nil
}

type preparedTxnEnd struct {
	pgwire.Prepared
	t *txnEnd
}

// EndsTxn implements pgwire.TxnExit.
func (p *preparedTxnEnd) EndsTxn() bool { return !p.t.discards }

// Execute implements pgwire.Prepared. The end of an explicit transaction closes the cursors that
// were declared in it: all of them after a rollback, and otherwise those without HOLD.
func (p *preparedTxnEnd) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	s, inside := p.t.s, p.t.s.host.TxStatus() != pgwire.TxIdle
	tag, err := p.Prepared.Execute(ctx, args, out)
	switch {
	case p.t.discards && err == nil:
		s.closeAll(func(*cursor) bool { return true })
	case inside && s.host.TxStatus() == pgwire.TxIdle:
		undone := err != nil || tag == "ROLLBACK"
		s.closeAll(func(c *cursor) bool { return c.inTxn && (undone || !c.hold) })
		for _, c := range s.cursors {
			c.inTxn = false
		}
	}
	return tag, err
}

// cursor returns the named cursor.
func (s *connection) cursor(name string) (*cursor, error) {
	if c := s.cursors[name]; c != nil {
		return c, nil
	}
	return nil, &pgwire.Error{
		SQLState: "34000", Message: fmt.Sprintf("cursor %q does not exist", name),
	}
}

// closeAll closes the cursors for which the predicate is true.
func (s *connection) closeAll(which func(*cursor) bool) {
	for name, c := range s.cursors {
		if which(c) {
			delete(s.cursors, name)
			c.close()
			s.wire.CloseCursor(name)
		}
	}
}
