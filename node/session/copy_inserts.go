package session

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
)

// A COPY that fits in one transaction is converted to INSERT statements with untyped literals. They
// are sent in one transaction, so the COPY is atomic. Several statements may be needed, because
// each has its own size limits.
const (
	copyTextBytes  = 60 << 10 // below the limit of 64 KiB for a statement
	copyTextTokens = 16_000   // below the limit of 16,384 tokens
	largeTextScale = 32       // below the limits of 4 MiB and 524,288 tokens

	// maxInlineCopyBytes is the size of COPY data above which a bulk load is used, if one is possible.
	maxInlineCopyBytes = 128 << 10
)

// copyTextScale returns the factor by which the statements of a COPY may exceed the usual size. A
// row may refer to a later one of its table, which must then be in the same statement. Triggers
// must see all rows as one statement too.
func copyTextScale(state State, st *sql.Copy) int {
	def := state.Catalog().ByID(st.Table)
	if def != nil && (hasReference(def, def.ID) || sql.Fires(def, catalog.OnInsert)) {
		return largeTextScale
	}
	return 1
}

// forTriggers returns the statements of a COPY if they fire the triggers of its table as one
// statement would.
func forTriggers(state State, st *sql.Copy, texts []string) ([]string, error) {
	switch def := state.Catalog().ByID(st.Table); {
	case def == nil || !sql.Fires(def, catalog.OnInsert) || len(texts) == 1:
		return texts, nil
	case len(texts) == 0:
		nulls := strings.Repeat(", NULL", len(st.Columns))[1:]
		return []string{insertHead(st) + " SELECT" + nulls + " WHERE false"}, nil
	}
	return nil, tx.RejectSQL("54000", fmt.Sprintf(
		"COPY into a table with triggers exceeds the fixed limit of %d KiB or %d tokens as an INSERT",
		largeTextScale*copyTextBytes>>10, largeTextScale*copyTextTokens))
}

// withCopyHint says what to do about a COPY that is too large because of triggers.
func withCopyHint(state State, st *sql.Copy, err error) error {
	e, ok := errors.AsType[*pgwire.Error](ClientError(err))
	def := state.Catalog().ByID(st.Table)
	if !ok || e.SQLState != "54000" || def == nil || !sql.Fires(def, catalog.OnInsert) {
		return err
	}
	hinted := *e
	hinted.Hint = "Copy the rows in parts, or use weir load. " + dml.HintTriggers
	return &hinted
}

// insertTexts returns INSERT statements for the rows. ends[i] is the index after the last row of
// statement i.
func insertTexts(st *sql.Copy, rows [][]*string, scale int) (out []string, ends []int, err error) {
	head := insertHead(st) + " VALUES "
	var b strings.Builder
	tokens := 0
	for i, row := range rows {
		if len(row) != len(st.Columns) {
			return nil, nil, &badRow{i, columnCountError(st, row)}
		}
		var one strings.Builder
		for c, v := range row {
			one.WriteString([]string{"(", ", "}[min(c, 1)])
			if v == nil {
				one.WriteString("NULL")
				continue
			}
			one.WriteString(sqlquote.Literal(*v))
		}
		need := 2*len(row) + 2
		full := b.Len()+one.Len() > scale*copyTextBytes || tokens+need > scale*copyTextTokens
		if b.Len() > 0 && full {
			out, ends, tokens = append(out, b.String()), append(ends, i), 0
			b.Reset()
		}
		if b.Len() == 0 {
			b.WriteString(head)
			tokens = len(st.Columns) * 2
		} else {
			b.WriteString(", ")
		}
		b.WriteString(one.String() + ")")
		tokens += need
	}
	if b.Len() > 0 {
		out, ends = append(out, b.String()), append(ends, len(rows))
	}
	return out, ends, nil
}

// insertHead returns the part of a COPY's INSERT that precedes the rows.
func insertHead(st *sql.Copy) string {
	names := make([]string, len(st.Columns))
	for i, c := range st.Columns {
		names[i] = texts.QuoteIdent(c)
	}
	return "INSERT INTO " + st.Into + " (" + strings.Join(names, ", ") +
		")" + map[bool]string{true: " OVERRIDING SYSTEM VALUE"}[st.Identity]
}

func columnCountError(st *sql.Copy, row []*string) error {
	e := &pgwire.Error{SQLState: "22P04", Message: "extra data after last expected column"}
	if len(row) < len(st.Columns) {
		e.Message = fmt.Sprintf("missing data for column %q", st.Columns[len(row)])
	}
	return e
}

// badRow is the error of a row, with the row's index.
type badRow struct {
	At  int
	Err error
}

func (e *badRow) Error() string { return e.Err.Error() }
func (e *badRow) Unwrap() error { return e.Err }

// bufferCopyData reads COPY data into memory. If a bulk load is possible, it stops after inline
// bytes and reports that the data is not complete. If inline is 0, it fails beyond
// pgwire.MaxCopyBytes.
func bufferCopyData(more pgwire.CopyData, inline int) (data []byte, complete bool, err error) {
	limit := cmp.Or(inline, pgwire.MaxCopyBytes)
	for {
		next, err := more()
		switch {
		case errors.Is(err, pgwire.ErrCopyDone):
			return data, true, nil
		case err != nil:
			return nil, false, err
		}
		if data = append(data, next...); len(data) <= limit {
			continue
		}
		if inline > 0 {
			return data, false, nil
		}
		return nil, false, &pgwire.Error{
			SQLState: "54000", Message: fmt.Sprintf("COPY data exceeds the fixed limit of %d bytes", limit),
		}
	}
}

// checkText returns an error if data is not valid text.
func checkText(data []byte) error {
	if err := value.CheckText(string(data)); err != nil {
		return err
	}
	return nil
}
