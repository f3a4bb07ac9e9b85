package subscribe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"weir/node/pgwire"
	"weir/stream/value"
)

// fetch is a prepared FETCH.
type fetch struct {
	s      *connection
	text   string
	st     *fetchStmt
	cursor *cursor // the cursor for which it was prepared
}

// Params implements pgwire.Prepared.
func (*fetch) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (p *fetch) Columns() []pgwire.Column { return p.cursor.form.columns }

// Strategy implements pgwire.Suspendable. A FETCH that is not read to its end leaves the cursor's
// position unchanged, so no change is lost.
func (*fetch) Strategy() pgwire.Strategy { return pgwire.Incremental }

// Execute implements pgwire.Prepared. If it fails, the cursor's position is unchanged.
func (p *fetch) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	n := int64(0)
	err := p.s.run(ctx, p.text, func(ctx context.Context) error {
		c, err := p.s.cursor(p.st.Name)
		if err != nil {
			return err
		}
		if !slices.Equal(c.form.columns, p.Columns()) {
			return &pgwire.Error{
				SQLState: "0A000", Message: "cached plan must not change result type",
				Hint: "The cursor has been declared again. Prepare the statement again.",
			}
		}
		now, err := p.s.host.Node.Newest(ctx, 0)
		if err == nil {
			err = c.source.checkAccess(now, c.request.Query) // also covers the rows read ahead
		}
		if err == nil {
			err = c.dropErased()
		}
		if err != nil {
			return err
		}
		f := &fetchRun{cursor: c, st: p.st, out: out, newest: now.Height()}
		if err = f.run(ctx); err != nil {
			c.rewind()
			return err
		}
		n = f.returned
		return nil
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("FETCH %d", n), nil
}

// fetchRun is one execution of a FETCH.
type fetchRun struct {
	*cursor
	st       *fetchStmt
	out      pgwire.RowWriter
	newest   int64 // once a row has been returned, FETCH does not wait for blocks above this height
	returned int64
	to       position
}

// run returns rows until the count is reached or no more are available. The first height may be
// returned in part; later heights are returned completely or not at all.
func (f *fetchRun) run(ctx context.Context) error {
	if f.st.Count == 0 {
		return nil
	}
	if err := f.open(ctx); err != nil {
		return err
	}
	first, cancel := ctx, func() {}
	if f.st.Waits {
		first, cancel = context.WithTimeout(ctx, f.st.Timeout)
	}
	defer cancel()
	for f.to = f.at; f.returned < f.st.Count; {
		between := f.to.rows == 0 && !f.to.snapshot
		wait := ctx
		switch {
		case between && f.to.after >= f.newest && f.returned > 0:
			f.at = f.to
			return nil
		case between && f.to.after >= f.newest:
			wait = first // the next block does not exist yet
		case between && f.returned > 0:
			if ok, err := f.nextHeightFits(ctx, f.st.Count-f.returned); !ok || err != nil {
				f.at = f.to
				return err
			}
		}
		ch, err := f.next(wait)
		switch {
		case err != nil && ctx.Err() == nil && wait.Err() != nil: // the FETCH timed out
			f.at = f.to
			return nil
		case err != nil:
			return f.endError(err)
		}
		if err := f.emit(ch); err != nil {
			return err
		}
	}
	f.at = f.to
	return nil
}

// endError converts io.EOF into the error for a FETCH past the last row.
func (f *fetchRun) endError(err error) error {
	if !errors.Is(err, io.EOF) {
		return err
	}
	return &pgwire.Error{
		SQLState: "24000",
		Message: fmt.Sprintf("cursor %q has returned all changes up to height %d", f.st.Name,
			f.request.UpTo),
		Hint: "CLOSE it.",
	}
}

// emit writes a chunk, or as much of it as the count allows.
func (f *fetchRun) emit(ch *resultChunk) error {
	if err := ch.warn(f.out); err != nil {
		return err
	}
	if ch.rows != nil {
		if remaining := f.st.Count - f.returned; int64(ch.rows.Len) > remaining {
			rest := *ch
			rest.rows = Owned(ch.rows.Slice(int(remaining), ch.rows.Len))
			f.ahead = append([]*resultChunk{&rest}, f.ahead...)
			ch = &resultChunk{height: ch.height, rows: ch.rows.Slice(0, int(remaining))}
		}
		if err := f.out.Batch(ch.rows); err != nil {
			return err
		}
		f.returned += int64(ch.rows.Len)
		f.to.rows += int64(ch.rows.Len)
	}
	if ch.complete {
		next := position{after: ch.height}
		if f.skip > 0 && !f.to.snapshot {
			// rows of a later height were returned before the changefeed was reopened
			next.rows = f.to.rows
		}
		f.to = next
	}
	return nil
}
