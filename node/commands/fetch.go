package commands

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// all is the row count that stands for ALL.
const all = math.MaxInt64

// direction is the direction clause of FETCH or MOVE. By default it covers the next count rows, or
// the previous ones if count is negative. With relative or absolute it selects the single row at
// offset count from the current position or from the start.
type direction struct {
	count              int64
	relative, absolute bool
}

// fetch parses FETCH and MOVE [direction] [FROM | IN] name. Changefeed cursors are left to the
// inner session. The kind of the cursor is only known when the statement is prepared.
func (s *connection) fetch(r *dispatch.Reader, move bool) (pgwire.Statement, error) {
	st, err := parseDirection(r)
	if err != nil {
		return nil, nil // the inner session has further directions, or reports the error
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
		case !move && plain && !s.names.Bound(name) && s.names.Cursor(name) == nil:
			// It may still be declared.
			return &fetchStatement{s: s, text: r.Source(), name: name, direction: st}, nil
		case !move:
			return s.inner.Prepare(ctx, r.Source(), oids)
		case plain && st.count > 0 && !st.relative && !st.absolute && s.names.Bound(name):
			return &movePortal{s.inner.Action(r.Source(), "", nil), s.names, name, st.count}, nil
		default:
			_, err := s.inner.Prepare(ctx, "FETCH 0 FROM "+parse.QuoteIdent(name), nil)
			if err == nil {
				err = r.Refuse(0, "0A000", "MOVE is not supported for cursors over changes", "Use FETCH.")
			}
			return nil, withoutPosition(err)
		}
		return &fetchStatement{
			s: s, text: r.Source(), name: name, direction: st, move: move,
			columns: c.columns,
		}, nil
	}), nil
}

// parseDirection parses a direction clause.
func parseDirection(r *dispatch.Reader) (direction, error) {
	// The last token is the cursor's name, even if it is next, all or forward.
	if last := r.At+1 >= len(r.Tokens); last {
		return direction{count: 1}, nil
	}
	switch {
	case r.Word("next"):
		return direction{count: 1}, nil
	case r.Word("prior"):
		return direction{count: -1}, nil
	case r.Word("first"):
		return direction{count: 1, absolute: true}, nil
	case r.Word("last"):
		return direction{count: -1, absolute: true}, nil
	case r.Word("all"):
		return direction{count: all}, nil
	case r.Word("absolute"):
		n, _, err := parseCount(r)
		return direction{count: n, absolute: true}, err
	case r.Word("relative"):
		n, _, err := parseCount(r)
		return direction{count: n, relative: true}, err
	case r.Word("backward"):
		n, _, err := parseCount(r)
		return direction{count: -n}, err
	}
	r.Word("forward")
	n, _, err := parseCount(r)
	return direction{count: n}, err
}

// parseCount parses a signed number or ALL. It returns 1 if there is neither.
func parseCount(r *dispatch.Reader) (n int64, given bool, err error) {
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

// fetchStatement is a prepared FETCH or MOVE.
type fetchStatement struct {
	s         *connection
	text      string
	name      string
	direction direction
	move      bool
	columns   []pgwire.Column // the cursor's columns when the statement was prepared
}

// Params implements pgwire.Prepared.
func (*fetchStatement) Params() []value.Type { return nil }

// Strategy implements pgwire.Suspendable. A long result is not copied out of the cursor.
func (f *fetchStatement) Strategy() pgwire.Strategy {
	d := f.direction
	if !d.absolute && !d.relative && max(d.count, -d.count) > fetchBatchRows {
		return pgwire.Incremental
	}
	return pgwire.RunToCompletion
}

// Renews implements pgwire.Renewed.
func (*fetchStatement) Renews() {}

// Columns implements pgwire.Prepared.
func (f *fetchStatement) Columns() []pgwire.Column {
	if f.move {
		return nil
	}
	return f.columns
}

// Execute implements pgwire.Prepared.
func (f *fetchStatement) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	tag string, err error,
) {
	err = f.s.inner.Run(ctx, f.text, func(context.Context) error {
		c, ok := f.s.names.Cursor(f.name).(*cursor)
		if !ok {
			return unknownCursor(f.name)
		}
		if !slices.Equal(c.columns, f.columns) {
			return &pgwire.Error{
				SQLState: "0A000", Message: "cached plan must not change result type",
				Hint: "The cursor was declared again with different columns. Prepare the statement again.",
			}
		}
		from, n, to := c.span(f.direction)
		if !c.scroll && (to < c.at || n < 0) {
			return &pgwire.Error{
				SQLState: "55000", Message: "cursor can only scan forward",
				Hint: "Declare it with SCROLL option to enable backward scan.",
			}
		}
		for _, check := range c.answer.RowChecks {
			for i := range n {
				if err := check(from - 1 + i); err != nil {
					return err
				}
			}
		}
		c.at = to // before the rows, of which the client may fetch only some
		if !f.move {
			if err := f.writeRows(c, from, n, out); err != nil {
				return err
			}
		}
		if tag = "FETCH "; f.move {
			tag = "MOVE "
		}
		tag += strconv.Itoa(max(n, -n))
		return nil
	})
	return tag, err
}

// movePortal is a MOVE over a portal that was bound through the wire protocol.
type movePortal struct {
	*dispatch.Action
	names *pgwire.Connection
	name  string
	count int64
}

// Execute implements pgwire.Prepared.
func (m *movePortal) Execute(ctx context.Context, _ []value.Datum, _ pgwire.RowWriter) (
	string, error,
) {
	n := 0
	err := m.Host.Run(ctx, m.Text, func(context.Context) (err error) {
		n, err = m.names.Skip(m.name, int(m.count%all))
		return err
	})
	return "MOVE " + strconv.Itoa(n), err
}

func unknownCursor(name string) error {
	return &pgwire.Error{SQLState: "34000", Message: fmt.Sprintf("cursor %q does not exist", name)}
}

// span returns the rows that a direction selects, and the cursor's position afterwards. The rows
// are n rows starting at from, going backwards if n is negative.
func (c *cursor) span(s direction) (from, n, to int) {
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

// fetchBatchRows is the maximum number of rows in one batch sent to the client.
const fetchBatchRows = 1024

// writeRows writes n rows starting at from, going backwards if n is negative.
func (f *fetchStatement) writeRows(c *cursor, from, n int, out pgwire.RowWriter) error {
	check := func() error {
		if f.Strategy() == pgwire.Incremental && f.s.names.Cursor(f.name) != c {
			return unknownCursor(f.name) // its rows have been freed
		}
		if c.answer.Check == nil {
			return nil
		}
		return c.answer.Check()
	}
	if err := check(); err != nil {
		return err
	}
	if w, ok := out.(pgwire.Suspender); ok {
		w.OnResume(check)
	}
	for ; n < 0; n++ {
		if err := out.Batch(c.answer.Batch(from-1, from)); err != nil {
			return err
		}
		from--
	}
	for n > 0 {
		part, err := c.answer.Part(from-1, from-1+min(n, fetchBatchRows))
		if err != nil {
			return err
		}
		if err := out.Batch(part); err != nil {
			return err
		}
		from, n = from+part.Len, n-part.Len
	}
	return nil
}

// close parses CLOSE name and CLOSE ALL.
func (s *connection) close(r *dispatch.Reader) (pgwire.Statement, error) {
	everyCursor := r.Word("all")
	name := ""
	if !everyCursor {
		var err error
		if name, err = r.Name(); err != nil {
			return nil, err
		}
	}
	if err := r.End(); err != nil {
		return nil, err
	}
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		if _, isQueryCursor := s.names.Cursor(name).(*cursor); !everyCursor && isQueryCursor {
			return s.inner.Action(r.Source(), "CLOSE CURSOR",
				func(context.Context, pgwire.RowWriter) error {
					s.names.CloseCursor(name)
					return nil
				}), nil
		}
		p, err := s.inner.Prepare(ctx, r.Source(), oids)
		if err != nil || !everyCursor {
			return p, err
		}
		return &closingAll{p, s, false}, nil
	}), nil
}

// closingAll is CLOSE ALL or DISCARD ALL. After the inner session's part, it closes all cursors.
type closingAll struct {
	pgwire.Prepared
	s       *connection
	discard bool // also release the prepared statements, advisory locks and channels
}

// Execute implements pgwire.Prepared.
func (c *closingAll) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	tag, err := c.Prepared.Execute(ctx, args, out)
	if err != nil {
		return tag, err
	}
	for _, cursor := range c.s.names.Cursors() {
		c.s.names.CloseCursor(cursor.Name)
	}
	if c.discard {
		c.s.names.DeallocateAll()
		err = c.s.inner.Resources().Discard()
	}
	return tag, err
}
