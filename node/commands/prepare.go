package commands

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// preparable lists the first tokens of the statements that PREPARE accepts.
var preparable = []string{
	"select", "with", "values", "table", "insert", "update", "delete", "merge", "(",
}

// prepare parses PREPARE name [(types)] AS statement.
func (s *connection) prepare(r *dispatch.Reader) (pgwire.Statement, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	types, typed, err := r.Parentheses()
	if err != nil {
		return nil, err
	}
	if !r.Word("as") || r.Done() || !slices.Contains(preparable, r.Tokens[r.At].Text) {
		return nil, r.Syntax()
	}
	text := paddedRest(r)
	return s.inner.Action(r.Source(), "PREPARE",
		func(ctx context.Context, _ pgwire.RowWriter) error {
			var oids []uint32
			if typed {
				if oids, err = s.typeOIDs(ctx, types); err != nil {
					return err
				}
			}
			p, err := s.inner.Prepare(ctx, text, oids)
			if err != nil {
				return err
			}
			return s.names.Prepare(name, r.Source(), p)
		}), nil
}

// typeOIDs resolves a comma-separated list of type names to OIDs.
func (s *connection) typeOIDs(ctx context.Context, list string) (out []uint32, err error) {
	parts, err := splitList(list)
	if err != nil {
		return nil, err
	}
	for _, name := range parts {
		p, err := s.inner.Prepare(ctx, "SELECT NULL::"+name, nil)
		if err != nil {
			return nil, withoutPosition(err)
		}
		out = append(out, session.DeclaredOID(p))
	}
	return out, nil
}

// splitList splits a list at the commas that are outside parentheses and brackets.
func splitList(list string) (out []string, err error) {
	toks, err := parse.Tokens(list)
	if err != nil {
		return nil, err
	}
	from, depth := 0, 0
	for i, t := range toks {
		switch {
		case t.Kind != parse.Sign:
		case t.Text == "(", t.Text == "[":
			depth++
		case t.Text == ")", t.Text == "]":
			depth--
		case t.Text == "," && depth == 0:
			if i == 0 {
				return nil, parse.SyntaxError(list, toks, i)
			}
			out, from = append(out, list[from:t.Start]), t.End
		}
	}
	return append(out, list[from:]), nil
}

// withoutPosition removes the position from an error that refers to generated SQL rather than to
// the client's text.
func withoutPosition(err error) error {
	if e, ok := err.(*pgwire.Error); ok {
		copied := *e
		copied.Position = 0
		return &copied
	}
	return err
}

// execute parses EXECUTE name [(values)].
func (s *connection) execute(r *dispatch.Reader) (pgwire.Statement, error) {
	return s.withPrepared(r, func(_ context.Context, e *execution) (pgwire.Prepared, error) {
		return e, nil
	})
}

// withPrepared parses name [(values)]. The statement that it returns looks the name up when it is
// prepared, and passes the execution to finish.
func (s *connection) withPrepared(
	r *dispatch.Reader, finish func(context.Context, *execution) (pgwire.Prepared, error),
) (pgwire.Statement, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	list, _, err := r.Parentheses()
	if err == nil {
		err = r.End()
	}
	if err != nil {
		return nil, err
	}
	return lazyStatement(func(ctx context.Context, _ []uint32) (pgwire.Prepared, error) {
		p, err := s.names.Statement(name)
		if err != nil {
			return nil, s.inner.Run(ctx, r.Source(), func(context.Context) error { return err })
		}
		return finish(ctx, &execution{p, s, name, list})
	}), nil
}

// execution is an EXECUTE of a prepared statement.
type execution struct {
	pgwire.Prepared
	s    *connection
	name string
	list string // the text of the argument list
}

// Params implements pgwire.Prepared.
func (*execution) Params() []value.Type { return nil }

// Strategy implements pgwire.Suspendable. The arguments may have side effects, so a query is not
// started early.
func (e *execution) Strategy() pgwire.Strategy {
	if p, ok := e.Prepared.(pgwire.Suspendable); ok {
		return min(p.Strategy(), pgwire.Incremental)
	}
	return pgwire.RunToCompletion
}

// Execute implements pgwire.Prepared.
func (e *execution) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	args, err := e.values(ctx)
	if err != nil {
		return "", session.ClientError(err)
	}
	return e.Prepared.Execute(ctx, args, out)
}

// values evaluates the argument list and casts each value to the type of its parameter.
func (e *execution) values(ctx context.Context) ([]value.Datum, error) {
	types := e.Prepared.Params()
	var list []string
	var err error
	if strings.TrimSpace(e.list) != "" {
		if list, err = splitList(e.list); err != nil {
			return nil, err
		}
	}
	if len(list) != len(types) {
		return nil, &pgwire.Error{
			SQLState: "42601",
			Message:  fmt.Sprintf("wrong number of parameters for prepared statement %q", e.name),
			Detail:   fmt.Sprintf("Expected %d parameters but got %d.", len(types), len(list)),
		}
	}
	if len(list) == 0 {
		return nil, nil
	}
	for i, t := range types {
		if t.Kind != value.Null {
			list[i] = "(" + list[i] + ")::" + t.String()
		}
	}
	p, err := e.s.inner.Prepare(ctx, "SELECT "+strings.Join(list, ", "), nil)
	if err != nil {
		return nil, withoutPosition(err)
	}
	var row oneRow
	if _, err := p.Execute(ctx, nil, &row); err != nil {
		return nil, withoutPosition(err)
	}
	return row, nil
}

// oneRow is a row writer that stores a single-row result.
type oneRow []value.Datum

// Row implements pgwire.RowWriter.
func (o *oneRow) Row(row []value.Datum) error {
	*o = slices.Clone(row)
	return nil
}

// Batch implements pgwire.RowWriter.
func (o *oneRow) Batch(b *batch.Batch) error {
	if b.Len > 0 {
		*o = b.Row(0)
	}
	return nil
}

// Notice implements pgwire.RowWriter.
func (*oneRow) Notice(*pgwire.Error) error { return nil }

// deallocate parses DEALLOCATE [PREPARE] name and DEALLOCATE ALL.
func (s *connection) deallocate(r *dispatch.Reader) (pgwire.Statement, error) {
	if r.At+1 < len(r.Tokens) {
		r.Word("prepare")
	}
	if r.Word("all") {
		return s.inner.Action(r.Source(), "DEALLOCATE ALL",
			func(context.Context, pgwire.RowWriter) error {
				s.names.DeallocateAll()
				return nil
			}), r.End()
	}
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	return s.inner.Action(r.Source(), "DEALLOCATE", func(context.Context, pgwire.RowWriter) error {
		return s.names.Deallocate(name)
	}), r.End()
}

// discard handles DISCARD ALL. The inner session executes it, and then all prepared statements and
// cursors are dropped.
func (s *connection) discard(r *dispatch.Reader) (pgwire.Statement, error) {
	if err := r.End(); err != nil {
		return nil, err
	}
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		p, err := s.inner.Prepare(ctx, r.Source(), oids)
		return &closingAll{p, s, true}, err
	}), nil
}
