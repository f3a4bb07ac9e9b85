package commands

import (
	"context"
	"slices"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/value"
)

// materializer is a session that can materialize the result of a query for a cursor.
type materializer interface {
	Materialize(ctx context.Context, p pgwire.Prepared, args []value.Datum) (
		*session.HeldAnswer, []*pgwire.Error, error,
	)
}

// declaration is a DECLARE statement whose query has been prepared.
type declaration struct {
	pgwire.Prepared
	s      *connection
	text   string
	name   string
	hold   bool
	scroll bool
}

// declare parses DECLARE name [options] CURSOR [WITH HOLD] FOR query. It returns nil for a cursor
// over SUBSCRIBE, which the inner session handles.
func (s *connection) declare(r *dispatch.Reader) (pgwire.Statement, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	d := declaration{s: s, text: r.Source(), name: name, scroll: true}
	for {
		switch {
		case r.Word("insensitive"), r.Word("asensitive"), r.Word("scroll"): // true of every cursor
			continue
		case r.Word("no", "scroll"):
			d.scroll = false
			continue
		case r.Word("binary"):
			return nil, r.Refuse(r.At-1, "0A000", "BINARY cursors are not supported",
				"Request binary results through the extended query protocol.")
		}
		break
	}
	if !r.Word("cursor") {
		return nil, nil // possibly SUBSCRIPTION CURSOR
	}
	if d.hold = r.Word("with", "hold"); !d.hold {
		r.Word("without", "hold")
	}
	if !r.Word("for") || r.Done() {
		return nil, r.Syntax()
	}
	switch first := r.Tokens[r.At]; {
	case first.Text == "subscribe":
		return nil, nil
	case !slices.Contains([]string{"select", "with", "values", "table", "("}, first.Text):
		return nil, r.Syntax()
	}
	query := paddedRest(r)
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		p, err := s.inner.Prepare(ctx, query, oids)
		if err != nil {
			return nil, err
		}
		one := d
		one.Prepared = p
		return &one, nil
	}), nil
}

// Columns implements pgwire.Prepared.
func (*declaration) Columns() []pgwire.Column { return nil }

// ParamsAs implements pgwire.CatalogParams.
func (d *declaration) ParamsAs() []uint32 {
	if p, ok := d.Prepared.(pgwire.CatalogParams); ok {
		return p.ParamsAs()
	}
	return nil
}

// Execute implements pgwire.Prepared.
func (d *declaration) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	return "DECLARE CURSOR", d.s.inner.Run(ctx, d.text, func(ctx context.Context) error {
		if !d.hold && d.s.inner.TxStatus() == pgwire.TxIdle {
			return &pgwire.Error{
				SQLState: "25P01", Message: "DECLARE CURSOR can only be used in transaction blocks",
				Hint: "Use BEGIN first, or declare it WITH HOLD.",
			}
		}
		of, ok := d.s.inner.Host.(materializer)
		if !ok {
			return &pgwire.Error{
				SQLState: "0A000", Message: "cursors are not supported here",
				Hint: "Use a session of the PostgreSQL protocol, or page with ORDER BY and LIMIT.",
			}
		}
		a, notices, err := of.Materialize(ctx, d.Prepared, args)
		if err != nil {
			return err
		}
		for _, n := range notices {
			if err := out.Notice(n); err != nil {
				a.Free()
				return err
			}
		}
		if d.hold {
			a.RowChecks = nil // it outlives the transaction, and so promises no current rows
		}
		c := &cursor{answer: a, columns: d.Prepared.Columns(), text: d.text, scroll: d.scroll}
		if err := d.s.names.Declare(d.name, c, d.hold); err != nil {
			a.Free()
			return err
		}
		return nil
	})
}

// cursor is a position in a materialized result. With n rows, position 0 is before the first row
// and n+1 is after the last.
type cursor struct {
	answer  *session.HeldAnswer
	columns []pgwire.Column
	text    string
	scroll  bool
	at      int
}

// Columns implements pgwire.Cursor.
func (c *cursor) Columns() []pgwire.Column { return c.columns }

// Close implements pgwire.Cursor.
func (c *cursor) Close() { c.answer.Free() }

// Describe implements pgwire.Cursor.
func (c *cursor) Describe() (text string, scroll bool) { return c.text, c.scroll }
