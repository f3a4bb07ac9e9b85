package session

import (
	"errors"
	"fmt"
	"strings"

	"weir/node/pgwire"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// A COPY that one transaction can carry becomes INSERTs of texts, which the relation's types read.
// They go into one transaction, so that all rows come or none; a text has limits of its own.
const (
	copyTextBytes  = 60 << 10 // below the 64 KiB of a text
	copyTextTokens = 16_000   // below its 16,384 tokens

	// smallBytes is how many bytes of data become INSERTs where more can come in parts.
	smallBytes = 128 << 10
)

// insertTexts writes the statements that insert rows, and says where the rows of each end.
func insertTexts(st *sql.Copy, rows [][]*string) (out []string, ends []int, err error) {
	names := make([]string, len(st.Columns))
	for i, c := range st.Columns {
		names[i] = expr.QuoteIdent(c)
	}
	head := "INSERT INTO " + st.Into + " (" + strings.Join(names, ", ") +
		")" + map[bool]string{true: " OVERRIDING SYSTEM VALUE"}[st.Identity] + " VALUES "
	var b strings.Builder
	tokens := 0
	for i, row := range rows {
		if len(row) != len(st.Columns) {
			return nil, nil, &badRow{i, misfit(st, row)}
		}
		var one strings.Builder
		for c, v := range row {
			one.WriteString([]string{"(", ", "}[min(c, 1)])
			if v == nil {
				one.WriteString("NULL")
				continue
			}
			one.WriteString("'" + strings.ReplaceAll(*v, "'", "''") + "'")
		}
		need := 2*len(row) + 2
		if b.Len() > 0 && (b.Len()+one.Len() > copyTextBytes || tokens+need > copyTextTokens) {
			out, ends, tokens = append(out, b.String()), append(ends, i), 0
			b.Reset()
		}
		if b.Len() == 0 {
			b.WriteString(head)
			tokens = len(names) * 2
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

func misfit(st *sql.Copy, row []*string) error {
	e := &pgwire.Error{SQLState: "22P04", Message: "extra data after last expected column"}
	if len(row) < len(st.Columns) {
		e.Message = fmt.Sprintf("missing data for column %q", st.Columns[len(row)])
	}
	return e
}

// badRow is an error of a row, by its place.
type badRow struct {
	At  int
	Err error
}

func (e *badRow) Error() string { return e.Err.Error() }
func (e *badRow) Unwrap() error { return e.Err }

// collect reads the data of a COPY as long as they may be INSERTs. They are not whole if there are
// more than that; else more than pgwire.MaxCopyBytes are refused.
func collect(more pgwire.CopyData, large bool) (data []byte, whole bool, err error) {
	most := pgwire.MaxCopyBytes
	if large {
		most = smallBytes
	}
	for {
		next, err := more()
		switch {
		case errors.Is(err, pgwire.ErrCopyDone):
			return data, true, nil
		case err != nil:
			return nil, false, err
		}
		if data = append(data, next...); len(data) <= most {
			continue
		}
		if large {
			return data, false, nil
		}
		return nil, false, &pgwire.Error{
			SQLState: "54000", Message: fmt.Sprintf("COPY takes at most %d bytes", most),
		}
	}
}

// checkText refuses data that are no text.
func checkText(data []byte) error {
	if err := value.CheckText(string(data)); err != nil {
		return err
	}
	return nil
}
