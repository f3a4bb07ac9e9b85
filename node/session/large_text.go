package session

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// A syntax tree takes many times the memory of its text, so a large query string is never parsed as
// a whole. Its statements are parsed one at a time, and a long INSERT ... VALUES is executed as a
// series of shorter ones in one transaction (see bulk_series.go).
const (
	// largeTextBytes is the size above which a query string is parsed in pieces.
	largeTextBytes = 1 << 20
	// largeInsertBytes is the size above which an INSERT is executed in pieces of about
	// insertPieceBytes.
	largeInsertBytes = 256 << 10
	insertPieceBytes = 32 << 10
)

// parseLarge returns the statements of a large query string, or nil if it can be parsed as a whole.
func (s *session) parseLarge(text string) ([]pgwire.Statement, error) {
	if len(text) <= largeInsertBytes {
		return nil, nil
	}
	outlines, _ := parse.Outlines(text, insertPieceBytes)
	inPieces := func(o parse.Outline) bool {
		return len(o.Rows) > 1 && o.End-o.Start > largeInsertBytes
	}
	if !slices.ContainsFunc(outlines, inPieces) && (len(text) <= largeTextBytes || len(outlines) < 2) {
		return nil, nil
	}
	out := make([]pgwire.Statement, len(outlines))
	for i, o := range outlines {
		if !inPieces(o) {
			o.Rows = nil
		}
		st := &largeStatement{s: s, text: text, outline: o}
		// No statement may run if a later one has a syntax error.
		for piece := 0; len(outlines) > 1 && piece < max(1, len(o.Rows)); piece++ {
			if _, err := st.parse(piece); err != nil {
				return nil, err
			}
		}
		out[i] = st
	}
	return out, nil
}

// largeStatement is a statement of a large query string that has not been parsed yet.
type largeStatement struct {
	s       *session
	text    string // the query string
	outline parse.Outline
}

// parse parses the INSERT with the given run of rows, or else the entire statement.
func (t *largeStatement) parse(piece int) (*parsedStatement, error) {
	o := t.outline
	text := t.text[o.Start:o.End]
	if o.Rows != nil {
		text = t.text[o.Start:o.Rows[0].Start] + t.text[o.Rows[piece].Start:o.Rows[piece].End]
	}
	uncached := plancache.Cache{Database: t.s.Private}
	raws, err := uncached.Parse(text)
	if err != nil {
		return nil, t.locate(err, piece)
	}
	return &parsedStatement{t.s, &raws[0]}, nil
}

// locate makes the position of an error in a piece relative to the query string.
func (t *largeStatement) locate(err error, piece int) error {
	e, ok := errors.AsType[*pgwire.Error](ClientError(err))
	if !ok || e.Position == 0 {
		return err
	}
	o, moved := t.outline, *e
	skipped := utf8.RuneCountInString(t.text[:o.Start])
	if o.Rows != nil && e.Position > utf8.RuneCountInString(t.text[o.Start:o.Rows[0].Start]) {
		skipped += utf8.RuneCountInString(t.text[o.Rows[0].Start:o.Rows[piece].Start])
	}
	moved.Position += skipped
	return &moved
}

func (t *largeStatement) prepare(ctx context.Context, piece int, oids []uint32) (*prepared, error) {
	parsed, err := t.parse(piece)
	if err != nil {
		return nil, err
	}
	p, err := parsed.prepare(ctx, oids)
	return p, t.locate(err, piece)
}

// Prepare implements pgwire.Statement.
func (t *largeStatement) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	p, err := t.prepare(ctx, 0, oids)
	switch {
	case err != nil:
		t.s.Activity.reportDone(0, ClientError(err))
		return nil, ClientError(err)
	case t.outline.Rows == nil:
		return p, nil
	}
	return largeInsert{t}, nil
}

// largeInsert is a prepared INSERT that is executed in pieces.
type largeInsert struct{ *largeStatement }

// Params implements pgwire.Prepared.
func (largeInsert) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (largeInsert) Columns() []pgwire.Column { return nil }

// Execute implements pgwire.Prepared.
func (t largeInsert) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	tag string, err error,
) {
	defer t.s.trackStatement(t.text[t.outline.Start:t.outline.End], false)(&err)
	ctx, cancel := t.s.vars.WithStatementTimeout(ctx)
	defer cancel()
	if tag, err = t.s.withinTxn(ctx, func() (string, error) { return t.run(ctx, out) }); err != nil {
		return "", ClientError(err)
	}
	return tag, nil
}

func (t largeInsert) run(ctx context.Context, out pgwire.RowWriter) (string, error) {
	first, err := t.prepare(ctx, 0, nil)
	if err != nil {
		return "", err
	}
	// The pieces would not be atomic, or each would fire the triggers of a statement.
	if !t.s.inOptimisticTxn() || first.stmt.Common().Routines {
		whole := largeStatement{s: t.s, text: t.text, outline: parse.Outline{Span: t.outline.Span}}
		p, err := whole.prepare(ctx, 0, nil)
		if err != nil {
			return "", err
		}
		return p.run(ctx, nil, out)
	}
	rows := 0
	for piece := range t.outline.Rows {
		if ctx.Err() != nil {
			return "", context.Cause(ctx)
		}
		p, err := t.prepare(ctx, piece, nil)
		if err != nil {
			return "", err
		}
		st, ok := p.stmt.(*sql.Insert)
		if !ok || st.Rows == nil { // it would read the rows of earlier pieces
			return "", &pgwire.Error{
				SQLState: "54000",
				Message: fmt.Sprintf("an INSERT of more than %d bytes cannot contain a query",
					largeInsertBytes),
			}
		}
		p.partial = true
		if _, err := p.run(ctx, nil, out); err != nil {
			return "", err
		}
		rows += len(st.Rows)
	}
	return fmt.Sprintf("INSERT 0 %d", rows), nil
}
