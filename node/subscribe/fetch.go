package subscribe

import (
	"context"
	"errors"
	"fmt"
	"io"

	"weir/node/pgwire"
	"weir/stream/value"
)

// fetch is FETCH.
type fetch struct {
	s      *connection
	text   string
	st     *Fetch
	cursor *cursor // that it was prepared for
}

// Params implements pgwire.Prepared.
func (*fetch) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (p *fetch) Columns() []pgwire.Column { return p.cursor.form.columns }

// Execute implements pgwire.Prepared. If it fails, the cursor stays where it was.
func (p *fetch) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	n := int64(0)
	err := p.s.run(ctx, p.text, func(ctx context.Context) error {
		c, err := p.s.cursor(p.st.Name)
		if err != nil {
			return err
		}
		if !sameColumns(c.form.columns, p.Columns()) {
			return &pgwire.Error{
				SQLState: "0A000", Message: "cached plan must not change result type",
				Hint: "Prepare the statement again: the cursor was declared anew.",
			}
		}
		now, err := p.s.node.Newest(ctx, 0)
		if err == nil {
			err = p.s.source.judge(now, c.request.Query) // of what was read ahead, too
		}
		if err == nil {
			err = c.dropErased()
		}
		if err != nil {
			return err
		}
		f := &fetching{cursor: c, st: p.st, out: out, newest: now.Height()}
		if err = f.run(ctx); err != nil {
			c.rewind()
			return err
		}
		n = f.given
		return nil
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("FETCH %d", n), nil
}

// fetching is one FETCH.
type fetching struct {
	*cursor
	st     *Fetch
	out    pgwire.RowWriter
	newest int64 // it does not wait for blocks above this one, once it has given a row
	given  int64
	to     place
}

// run gives rows until the count is reached or nothing more is there. The first height may come in
// parts, others come whole or not at all.
func (f *fetching) run(ctx context.Context) error {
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
	for f.to = f.at; f.given < f.st.Count; {
		between := f.to.rows == 0 && !f.to.snapshot
		wait := ctx
		switch {
		case between && f.to.after >= f.newest && f.given > 0:
			f.at = f.to
			return nil
		case between && f.to.after >= f.newest:
			wait = first // for a block that is not there yet
		case between && f.given > 0:
			if ok, err := f.whole(ctx, f.st.Count-f.given); !ok || err != nil {
				f.at = f.to
				return err
			}
		}
		ch, err := f.next(wait)
		switch {
		case err != nil && ctx.Err() == nil && wait.Err() != nil: // the timeout
			f.at = f.to
			return nil
		case err != nil:
			return f.over(err)
		}
		if err := f.give(ch); err != nil {
			return err
		}
	}
	f.at = f.to
	return nil
}

// over is the error of a FETCH behind the last row.
func (f *fetching) over(err error) error {
	if !errors.Is(err, io.EOF) {
		return err
	}
	return &pgwire.Error{
		SQLState: "24000",
		Message: fmt.Sprintf("cursor %q has given all changes up to height %d", f.st.Name,
			f.request.UpTo),
		Hint: "CLOSE it.",
	}
}

// give writes a piece, or as much of it as the count allows.
func (f *fetching) give(ch *chunk) error {
	if err := ch.warn(f.out); err != nil {
		return err
	}
	if ch.rows != nil {
		if room := f.st.Count - f.given; int64(ch.rows.Len) > room {
			rest := *ch
			rest.rows = Owned(ch.rows.Slice(int(room), ch.rows.Len))
			f.ahead = append([]*chunk{&rest}, f.ahead...)
			ch = &chunk{height: ch.height, rows: ch.rows.Slice(0, int(room))}
		}
		if err := f.out.Batch(ch.rows); err != nil {
			return err
		}
		f.given += int64(ch.rows.Len)
		f.to.rows += int64(ch.rows.Len)
	}
	if ch.whole {
		next := place{after: ch.height}
		if f.skip > 0 && !f.to.snapshot { // rows of a height above this one were given
			next.rows = f.to.rows
		}
		f.to = next
	}
	return nil
}

func sameColumns(a, b []pgwire.Column) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}
