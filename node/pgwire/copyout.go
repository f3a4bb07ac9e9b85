package pgwire

import (
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
	"weir/stream/value"
)

// CopyOut is implemented by a Prepared whose rows, when CopiesOut says so, leave as COPY data
// (COPY ... TO STDOUT) instead of as a result. psql prints such rows as they come. It may implement
// CopyFormatted too. Its Columns are those of the rows; none are described to the client, as in
// PostgreSQL.
type CopyOut interface{ CopiesOut() bool }

// CopyFormatted gives the format of rows that leave as COPY data; without it they have the text
// format.
type CopyFormatted interface{ CopyFormat() CopyFormat }

func copiesOut(p Prepared) bool {
	c, ok := p.(CopyOut)
	return ok && c.CopiesOut()
}

// beginCopy announces copy data of the writer's columns.
func (w *resultWriter) beginCopy(p Prepared) error {
	w.copy, w.format = true, format.TextCopy
	if f, ok := p.(CopyFormatted); ok {
		w.format = f.CopyFormat()
	}
	var err error
	if w.charset, err = w.out.copyCharset(w.format); err != nil {
		return err
	}
	quoted, err := quotedColumns(w.format, w.columns)
	if err != nil {
		return err
	}
	defer func() { w.quoted = quoted }() // not for the header

	m := &pgproto3.CopyOutResponse{ColumnFormatCodes: make([]uint16, len(w.columns))} // all text
	if w.format.Binary != nil {
		m.OverallFormat = 1
		for i := range m.ColumnFormatCodes {
			m.ColumnFormatCodes[i] = 1
		}
	}
	if err := w.out.send(m); err != nil {
		return err
	}
	if !w.format.Header {
		return nil
	}
	// The names are plain text, whatever the types of their columns.
	columns := w.columns
	defer func() { w.columns = columns }()
	w.columns = slices.Repeat([]Column{{Type: value.Of(value.Text)}}, len(columns))
	return w.copyRow(len(columns), func(j int) (value.Datum, bool) {
		return value.NewText(columns[j].Name), true
	})
}

// quotedColumns resolves the option FORCE_QUOTE. The binder cannot, because it does not see the
// columns of statements such as SUBSCRIBE.
func quotedColumns(f CopyFormat, columns []Column) ([]bool, error) {
	quoted := slices.Repeat([]bool{f.ForceQuoteAll}, len(columns))
	for _, name := range f.ForceQuote {
		j := slices.IndexFunc(columns, func(c Column) bool { return c.Name == name })
		if j < 0 {
			return nil, errorf(stateNoColumn, "column %q does not exist", name)
		}
		quoted[j] = true
	}
	return quoted, nil
}

// copyRow writes one line of COPY data.
func (w *resultWriter) copyRow(n int, at func(j int) (value.Datum, bool)) error {
	if w.format.Binary != nil {
		return w.copyBinaryRow(n, at)
	}
	start := len(w.out.buf)
	w.out.buf = append(w.out.buf, 'd', 0, 0, 0, 0)
	for j := range n {
		if j > 0 {
			w.out.buf = append(w.out.buf, w.format.Delimiter)
		}
		d, ok := at(j)
		switch {
		case !ok:
			w.out.buf = w.out.buf[:start]
			return w.stray(d, j)
		case d.Kind == value.Null:
			w.out.buf = append(w.out.buf, w.format.Null...)
		case w.format.CSV:
			w.scratch = w.appendValue(w.scratch[:0], j, d, format.Text)
			force := j < len(w.quoted) && w.quoted[j] || n == 1 && string(w.scratch) == `\.`
			w.out.buf = format.AppendCSV(w.out.buf, w.scratch, w.format, force)
		default:
			w.scratch = w.appendValue(w.scratch[:0], j, d, format.Text)
			w.out.buf = format.AppendCopyText(w.out.buf, w.scratch, w.format.Delimiter)
		}
	}
	if w.charset != nil {
		text, err := w.charset.Encode(w.scratch[:0], w.out.buf[start+5:])
		if err != nil {
			w.out.buf = w.out.buf[:start]
			return err
		}
		w.scratch, w.out.buf = text, append(w.out.buf[:start+5], text...)
	}
	w.out.buf = append(w.out.buf, '\n')
	return w.finish(start)
}

// stray is the error of a value that its column cannot have.
func (w *resultWriter) stray(d value.Datum, column int) error {
	return errorf(stateInternal, "%v in column %d of type %v", d.Kind, column+1,
		w.columns[column].Type)
}
