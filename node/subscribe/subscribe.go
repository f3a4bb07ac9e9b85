package subscribe

import (
	"context"
	"errors"
	"fmt"
	"io"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/value"
)

// resultChunk is a Chunk converted to result rows.
type resultChunk struct {
	height   int64
	rows     *batch.Batch // nil if there are no rows
	complete bool
	readAt   session.State // for cursors, the newest state when the chunk was read

	warnings []*pgwire.Error
}

// warn sends the warnings of a chunk.
func (c *resultChunk) warn(out pgwire.RowWriter) error {
	for _, w := range c.warnings {
		if err := out.Notice(w); err != nil {
			return err
		}
	}
	c.warnings = nil
	return nil
}

// changes converts a changefeed to result rows.
type changes struct {
	Changefeed
	*resultFormat
	upserts upserts
}

func (f *resultFormat) wrap(feed Changefeed) *changes {
	return &changes{feed, f, upserts{resultFormat: f}}
}

// next returns the next chunk. Its rows are valid until the next call.
func (c *changes) next(ctx context.Context) (*resultChunk, error) {
	p, err := c.Next(ctx)
	if err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return nil, err
	}
	out := &resultChunk{height: p.Height, complete: p.Complete, warnings: p.Warnings}
	switch {
	case c.upsert:
		out.rows = c.upserts.rows(p)
	case p.Rows != nil && p.Rows.Len > 0:
		out.rows = c.resultFormat.rows(p.Height, p.Rows)
	}
	if out.rows != nil && out.rows.Len == 0 {
		out.rows = nil
	}
	return out, nil
}

// request builds the Request for a SUBSCRIBE.
func request(q *session.Query, st *subscribeStmt) (Request, error) {
	r := Request{
		Query: q.Plan, Catalog: q.State.Catalog(), After: q.State.Height(), Snapshot: !st.NoSnapshot,
		Keyed: st.Upsert, Functions: q.Callable,
	}
	if err := checkFollowable(q); err != nil {
		return r, err
	}
	if q.Sets {
		return r, &pgwire.Error{
			SQLState: "0A000", Message: "a statement that changes data cannot be followed",
		}
	}
	if st.UpTo >= 0 {
		if r.UpTo = st.UpTo; r.UpTo < r.After {
			return r, &pgwire.Error{
				SQLState: "22023",
				Message: fmt.Sprintf("UP TO HEIGHT %d is below the starting height %d", r.UpTo,
					r.After),
			}
		}
	}
	return r, nil
}

// prepared is a prepared SUBSCRIBE or COPY (SUBSCRIBE ...).
type prepared struct {
	s *connection
	pgwire.Prepared
	st   *subscribeStmt
	text string
	form *resultFormat
	copy pgwire.CopyFormatted // nil unless the statement is a COPY
}

var (
	_ pgwire.CopyOut       = (*prepared)(nil)
	_ pgwire.CopyFormatted = (*prepared)(nil)
)

// Columns implements pgwire.Prepared.
func (p *prepared) Columns() []pgwire.Column { return p.form.columns }

// Strategy implements pgwire.Suspendable.
func (*prepared) Strategy() pgwire.Strategy { return pgwire.Incremental }

// CopiesOut implements pgwire.CopyOut.
func (p *prepared) CopiesOut() bool { return p.copy != nil }

// CopyFormat implements pgwire.CopyFormatted.
func (p *prepared) CopyFormat() pgwire.CopyFormat {
	f := p.copy.CopyFormat()
	if f.Binary != nil {
		f.Binary = nil
		for _, c := range p.form.columns {
			f.Binary = append(f.Binary, c.Type)
		}
	}
	return f
}

// Execute implements pgwire.Prepared. It runs until UP TO is reached or the client cancels it.
func (p *prepared) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	n := 0
	err := p.s.run(ctx, p.text, func(ctx context.Context) error {
		c, _, _, err := p.open(ctx, args)
		if err != nil {
			return err
		}
		defer c.Close()
		n, err = c.stream(ctx, out)
		return err
	})
	if err != nil {
		return "", err
	}
	if p.CopiesOut() {
		return fmt.Sprintf("COPY %d", n), nil
	}
	return fmt.Sprintf("SUBSCRIBE %d", n), nil
}

// open opens the changefeed that the statement requests, for the current role.
func (p *prepared) open(ctx context.Context, args []value.Datum) (
	_ *changes, r Request, source Guarded, _ error,
) {
	q, err := p.s.host.Bound(ctx, p.Prepared, args)
	if err != nil {
		return nil, r, source, err
	}
	if r, err = request(q, p.st); err != nil {
		return nil, r, source, err
	}
	source = Guarded{p.s.source, p.s.host.Node, q.MayStillRead, p.s.host.CheckFeed}
	feed, err := source.openAt(ctx, q.State, r)
	if err != nil {
		return nil, r, source, err
	}
	return p.form.wrap(feed), r, source, nil
}

// stream writes changes as they arrive, and returns the number of rows written.
func (c *changes) stream(ctx context.Context, out pgwire.RowWriter) (n int, err error) {
	if c.progress {
		c.Changefeed = Paced(c.Changefeed)
	}
	for {
		ch, err := c.next(ctx)
		if err == nil {
			err = ch.warn(out)
		}
		switch {
		case errors.Is(err, io.EOF):
			return n, nil
		case err != nil:
			return n, err
		case ch.rows != nil:
			n += ch.rows.Len
			if err := out.Batch(ch.rows); err != nil {
				return n, err
			}
		}
		if !ch.complete {
			continue
		}
		if c.progress {
			if err := out.Row(c.progressed(ch.height)); err != nil {
				return n, err
			}
		}
		if f, ok := out.(pgwire.Flusher); ok {
			if err := f.Flush(); err != nil {
				return n, err
			}
		}
	}
}
