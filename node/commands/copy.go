package commands

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// copyReturning parses COPY (INSERT ... RETURNING ...) TO STDOUT, and the same for UPDATE and
// DELETE. It returns nil for any other COPY.
func (s *connection) copyReturning(r *dispatch.Reader) (pgwire.Statement, error) {
	open := r.At
	inside, ok, _ := r.Parentheses()
	if !ok || r.At == open+2 {
		return nil, nil
	}
	toks, closing := r.Tokens[open+1:r.At-1], r.Tokens[r.At-1]
	returns := slices.ContainsFunc(toks, func(t parse.Token) bool {
		return t.Kind == parse.Word && t.Text == "returning"
	})
	if first := toks[0].Text; first != "insert" && first != "update" && first != "delete" &&
		(first != "with" || !returns) {
		return nil, nil
	}
	// The session prepares the write and the options separately. Spaces preserve error positions.
	pad := func(end int) string { return strings.Repeat(" ", utf8.RuneCountInString(r.Text[:end])) }
	write := pad(toks[0].Start) + inside
	const stub = "COPY (SELECT 1"
	options := stub + pad(closing.Start)[min(len(stub), len(pad(closing.Start))):] +
		r.SourceFrom(r.At-1)
	return lazyStatement(func(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
		p, err := s.inner.Prepare(ctx, write, oids)
		if err != nil {
			return nil, err
		}
		if p.Columns() == nil {
			return nil, &pgwire.Error{
				SQLState: "0A000", Message: "COPY query must have a RETURNING clause",
			}
		}
		of, err := s.inner.Prepare(ctx, options, nil)
		if err != nil {
			return nil, err
		}
		return &copiedWrite{p, of.(pgwire.CopyFormatted).CopyFormat()}, nil
	}), nil
}

// copiedWrite is a write whose returned rows leave as COPY data.
type copiedWrite struct {
	pgwire.Prepared
	format pgwire.CopyFormat
}

// CopiesOut implements pgwire.CopyOut.
func (*copiedWrite) CopiesOut() bool { return true }

// CopyFormat implements pgwire.CopyFormatted.
func (w *copiedWrite) CopyFormat() pgwire.CopyFormat { return w.format }

// Execute implements pgwire.Prepared.
func (w *copiedWrite) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	tag, err := w.Prepared.Execute(ctx, args, out)
	return "COPY " + tag[strings.LastIndexByte(tag, ' ')+1:], err
}
