package subscribe

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/value"
)

// statement is one of this package's.
type statement struct {
	s    *connection
	part part
}

// Prepare implements pgwire.Statement.
func (t *statement) Prepare(ctx context.Context, oids []uint32) (p pgwire.Prepared, err error) {
	err = t.s.run(ctx, t.part.Text, func(ctx context.Context) error {
		switch st := t.part.Statement.(type) {
		case *subscribe:
			p, err = t.subscribe(ctx, st, oids)
		case *Declare:
			var of *prepared
			of, err = t.subscribe(ctx, st.Of, oids)
			p = &declare{of, st}
		case *Fetch:
			var c *cursor
			c, err = t.s.cursor(st.Name)
			p = &fetch{t.s, t.part.Text, st, c}
		case *close:
			p = &closing{t.s, t.part.Text, st}
		}
		return err
	})
	return p, err
}

// subscribe has the session prepare the query of a SUBSCRIBE.
func (t *statement) subscribe(ctx context.Context, st *subscribe, oids []uint32) (
	*prepared, error,
) {
	if _, err := StateAt(ctx, t.s.node, st.AsOf); err != nil {
		return nil, err
	}
	p, err := t.prepare(ctx, st.Query, oids)
	if err != nil {
		return nil, err
	}
	q, err := t.s.host.Bound(ctx, p, nil)
	if err != nil {
		return nil, err
	}
	f, err := newForm(q.State.Catalog(), q.Plan, st)
	if err != nil {
		return nil, err
	}
	out := &prepared{s: t.s, Prepared: p, st: st, text: t.part.Text, form: f}
	if st.Copy != "" {
		p, err := t.prepare(ctx, st.Copy, nil)
		if err != nil {
			return nil, err
		}
		out.copy = p.(pgwire.CopyFormatted)
	}
	return out, nil
}

// prepare has the session prepare one statement.
func (t *statement) prepare(ctx context.Context, text string, oids []uint32) (
	pgwire.Prepared, error,
) {
	all, err := t.s.host.Parse(text)
	if err != nil {
		return nil, err
	}
	return all[0].Prepare(ctx, oids)
}

// closing is CLOSE.
type closing struct {
	s    *connection
	text string
	st   *close
}

// Params implements pgwire.Prepared.
func (*closing) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (*closing) Columns() []pgwire.Column { return nil }

// Execute implements pgwire.Prepared.
func (p *closing) Execute(ctx context.Context, _ []value.Datum, _ pgwire.RowWriter) (
	string, error,
) {
	if p.st.All {
		return "CLOSE CURSOR ALL", p.s.run(ctx, p.text, func(context.Context) error {
			p.s.closeAll(func(*cursor) bool { return true })
			return nil
		})
	}
	return "CLOSE CURSOR", p.s.run(ctx, p.text, func(context.Context) error {
		c, err := p.s.cursor(p.st.Name)
		if err == nil {
			p.s.closeAll(func(one *cursor) bool { return one == c })
		}
		return err
	})
}

// ending is a statement of the session that may end a transaction block, or forget everything.
type ending struct {
	s *connection
	pgwire.Statement
	discards bool
}

// Prepare implements pgwire.Statement.
func (t *ending) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	p, err := t.Statement.Prepare(ctx, oids)
	if err != nil {
		return nil, err
	}
	return &ends{p, t}, nil
}

type ends struct {
	pgwire.Prepared
	t *ending
}

// Execute implements pgwire.Prepared. A cursor without HOLD ends with its block, and every one that
// was declared in a block that is rolled back.
func (p *ends) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	s, inside := p.t.s, p.t.s.TxStatus() != pgwire.TxIdle
	tag, err := p.Prepared.Execute(ctx, args, out)
	switch {
	case p.t.discards && err == nil:
		s.closeAll(func(*cursor) bool { return true })
	case inside && s.TxStatus() == pgwire.TxIdle:
		undone := err != nil || tag == "ROLLBACK"
		s.closeAll(func(c *cursor) bool { return c.inBlock && (undone || !c.hold) })
		for _, c := range s.cursors {
			c.inBlock = false
		}
	}
	return tag, err
}

// Follows reports whether a cursor has a name.
func (s *connection) Follows(name string) bool { return s.cursors[name] != nil }

// cursor finds a cursor.
func (s *connection) cursor(name string) (*cursor, error) {
	if c := s.cursors[name]; c != nil {
		return c, nil
	}
	return nil, &pgwire.Error{
		SQLState: "34000", Message: fmt.Sprintf("cursor %q does not exist", name),
	}
}

// closeAll closes some cursors.
func (s *connection) closeAll(which func(*cursor) bool) {
	for name, c := range s.cursors {
		if which(c) {
			delete(s.cursors, name)
			c.close()
		}
	}
}
