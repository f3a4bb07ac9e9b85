package commands

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"weir/node/pgwire"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// all is the count of ALL.
const all = math.MaxInt64

// step is where a FETCH or MOVE goes: count rows on, back if it is negative; or to the row that is
// count behind the place, or behind the beginning.
type step struct {
	count              int64
	relative, absolute bool
}

// fetch reads FETCH and MOVE [direction] [FROM | IN] name. Those of cursors over changes are left
// to others, which is known when its turn comes.
func (s *connection) fetch(r *reader, move bool) (pgwire.Statement, error) {
	st, err := r.step()
	if err != nil {
		return nil, nil // others have directions of their own, or say what is wrong
	}
	if !r.Word("from") {
		r.Word("in")
	}
	name, err := r.Name()
	if err != nil {
		return nil, nil
	}
	plain := r.Done()
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		c, ok := s.names.Cursor(name).(*cursor)
		switch {
		case ok && plain:
		case !move && plain && !s.names.Bound(name) && !s.inner.Follows(name): // it may be declared yet
			return &fetching{s: s, text: r.statementText(), name: name, step: st}, nil
		case !move:
			return s.prepareInner(ctx, r.statementText(), oids)
		case plain && st.count > 0 && !st.relative && !st.absolute && s.names.Bound(name):
			return &skipping{action{s: s, text: r.statementText()}, name, st.count}, nil
		default:
			_, err := s.prepareInner(ctx, "FETCH 0 FROM "+parse.QuoteIdent(name), nil)
			if err == nil {
				err = errorAt(r, 0, "0A000", "MOVE is not supported for cursors over changes", "Use FETCH.")
			}
			return nil, placeless(err)
		}
		return &fetching{
			s: s, text: r.statementText(), name: name, step: st, move: move,
			columns: c.columns,
		}, nil
	}), nil
}

// step reads a direction.
func (r *reader) step() (step, error) {
	// A cursor may be called next, all or forward.
	if last := r.At+1 >= len(r.Tokens); last {
		return step{count: 1}, nil
	}
	switch {
	case r.Word("next"):
		return step{count: 1}, nil
	case r.Word("prior"):
		return step{count: -1}, nil
	case r.Word("first"):
		return step{count: 1, absolute: true}, nil
	case r.Word("last"):
		return step{count: -1, absolute: true}, nil
	case r.Word("all"):
		return step{count: all}, nil
	case r.Word("absolute"):
		n, _, err := r.count()
		return step{count: n, absolute: true}, err
	case r.Word("relative"):
		n, _, err := r.count()
		return step{count: n, relative: true}, err
	case r.Word("backward"):
		n, _, err := r.count()
		return step{count: -n}, err
	}
	r.Word("forward")
	n, _, err := r.count()
	return step{count: n}, err
}

// count reads a number with its sign, or ALL; 1 if none stands here.
func (r *reader) count() (n int64, given bool, err error) {
	if r.Word("all") {
		return all, true, nil
	}
	negative := r.Sign("-")
	if !negative {
		r.Sign("+")
	}
	text, ok := r.Value(parse.Number)
	if !ok {
		if negative {
			return 0, false, r.Syntax()
		}
		return 1, false, nil
	}
	if n, err = strconv.ParseInt(text, 10, 32); err != nil {
		return 0, false, r.Syntax()
	}
	if negative {
		n = -n
	}
	return n, true, nil
}

// fetching is FETCH or MOVE.
type fetching struct {
	s       *connection
	text    string
	name    string
	step    step
	move    bool
	columns []pgwire.Column // of the cursor that it was prepared for
}

// Params implements pgwire.Prepared.
func (*fetching) Params() []value.Type { return nil }

// Renews implements pgwire.Renewed.
func (*fetching) Renews() {}

// Columns implements pgwire.Prepared.
func (f *fetching) Columns() []pgwire.Column {
	if f.move {
		return nil
	}
	return f.columns
}

// Execute implements pgwire.Prepared.
func (f *fetching) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	tag string, err error,
) {
	err = f.s.host.Run(ctx, f.text, func(context.Context) error {
		c, ok := f.s.names.Cursor(f.name).(*cursor)
		if !ok {
			return unknownCursor(f.name)
		}
		if !slices.Equal(c.columns, f.columns) {
			return &pgwire.Error{
				SQLState: "0A000", Message: "cached plan must not change result type",
				Hint: "Prepare the statement again: the cursor was declared anew.",
			}
		}
		from, n, to := c.span(f.step)
		if !c.scroll && (to < c.at || n < 0) {
			return &pgwire.Error{
				SQLState: "55000", Message: "cursor can only scan forward",
				Hint: "Declare it with SCROLL option to enable backward scan.",
			}
		}
		if !f.move {
			if err := c.give(from, n, out); err != nil {
				return err
			}
		}
		c.at = to
		if tag = "FETCH "; f.move {
			tag = "MOVE "
		}
		tag += strconv.Itoa(max(n, -n))
		return nil
	})
	return tag, err
}

// skipping is MOVE of a portal that the protocol has bound.
type skipping struct {
	action
	name  string
	count int64
}

// Execute implements pgwire.Prepared.
func (m *skipping) Execute(ctx context.Context, _ []value.Datum, _ pgwire.RowWriter) (
	string, error,
) {
	n := 0
	err := m.s.host.Run(ctx, m.text, func(context.Context) (err error) {
		n, err = m.s.names.Skip(m.name, int(m.count%all))
		return err
	})
	return "MOVE " + strconv.Itoa(n), err
}

func unknownCursor(name string) error {
	return &pgwire.Error{SQLState: "34000", Message: fmt.Sprintf("cursor %q does not exist", name)}
}

// span is which rows a step gives: n from a row on, upwards if n is negative; and the place after
// it.
func (c *cursor) span(s step) (from, n, to int) {
	last := c.answer.Len()
	within := func(at int64) int { return int(min(max(at, 0), int64(last)+1)) }
	if s.absolute || s.relative || s.count == 0 {
		at := within(int64(c.at) + s.count)
		if s.absolute {
			if at = within(s.count); s.count < 0 {
				at = within(int64(last) + 1 + s.count)
			}
		}
		if at == 0 || at > last {
			return at, 0, at
		}
		return at, 1, at
	}
	if s.count > 0 {
		from = min(c.at+1, last+1)
		n = int(min(s.count, int64(last+1-from)))
		if to = from + n - 1; int64(n) < s.count {
			to = last + 1
		}
		return from, n, to
	}
	from = max(c.at-1, 0)
	n = int(min(-s.count, int64(from)))
	if to = from - n + 1; int64(n) < -s.count {
		to = 0
	}
	return from, -n, to
}

// rowsAtOnce is how many rows are made ready for the client at a time.
const rowsAtOnce = 1024

// give writes n rows from one on, upwards if n is negative.
func (c *cursor) give(from, n int, out pgwire.RowWriter) error {
	if check := c.answer.Check; check != nil {
		if err := check(); err != nil {
			return err
		}
		if w, ok := out.(pgwire.Suspender); ok {
			w.OnResume(check)
		}
	}
	for ; n < 0; n++ {
		if err := out.Batch(c.answer.Batch(from-1, from)); err != nil {
			return err
		}
		from--
	}
	for n > 0 {
		some := min(n, rowsAtOnce)
		if err := out.Batch(c.answer.Batch(from-1, from-1+some)); err != nil {
			return err
		}
		from, n = from+some, n-some
	}
	return nil
}

// close reads CLOSE name and CLOSE ALL.
func (s *connection) close(r *reader) (pgwire.Statement, error) {
	whole := r.Word("all")
	name := ""
	if !whole {
		var err error
		if name, err = r.Name(); err != nil {
			return nil, err
		}
	}
	if err := r.end(); err != nil {
		return nil, err
	}
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		if _, own := s.names.Cursor(name).(*cursor); !whole && own {
			return &action{
				s, r.statementText(), "CLOSE CURSOR",
				func(context.Context, pgwire.RowWriter) error {
					s.names.CloseCursor(name)
					return nil
				},
			}, nil
		}
		p, err := s.prepareInner(ctx, r.statementText(), oids)
		if err != nil || !whole {
			return p, err
		}
		return &closingAll{p, s}, nil
	}), nil
}

// closingAll is CLOSE ALL, which others do for their cursors.
type closingAll struct {
	pgwire.Prepared
	s *connection
}

// Execute implements pgwire.Prepared.
func (c *closingAll) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	tag, err := c.Prepared.Execute(ctx, args, out)
	if err == nil {
		c.s.closeAll()
	}
	return tag, err
}

func (s *connection) closeAll() {
	for _, c := range s.names.Cursors() {
		s.names.CloseCursor(c.Name)
	}
}
