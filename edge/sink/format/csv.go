package format

import (
	"bytes"
	"io"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/stream/value"
)

// csv writes CSV as COPY does: NULL is an empty field, and an empty string is quoted.
type csv struct {
	Options
	lineBuffer
	types  []value.Type
	quoted string // characters that require quoting
}

func newCSV(
	w io.Writer, columns []api.RelationColumn, types []value.Type, o Options,
) (*csv, error) {
	f := &csv{Options: o, types: types, quoted: string(o.Separator) + "\"\r\n"}
	f.to = w
	if o.NoHeader {
		return f, nil
	}
	if o.BOM {
		f.buf = append(f.buf, "\ufeff"...)
	}
	names := make([]string, 0, len(columns)+3)
	if o.Changes {
		names = append(names, changeColumns(columns)...)
	}
	for _, c := range columns {
		names = append(names, c.Name)
	}
	for i, n := range names {
		f.separate(i)
		f.text(n)
	}
	f.buf = append(f.buf, '\n')
	return f, f.Flush()
}

func (f *csv) separate(i int) {
	if i > 0 {
		f.buf = append(f.buf, byte(f.Separator))
	}
}

func (f *csv) Write(r *Row) error {
	if f.Changes {
		for i, n := range [...]int64{r.Height, r.Index, r.Diff} {
			f.separate(i)
			f.buf = strconv.AppendInt(f.buf, n, 10)
		}
		f.buf = append(f.buf, byte(f.Separator))
	}
	for i, v := range r.Values {
		f.separate(i)
		if v == nil {
			continue
		}
		switch f.types[i].Kind {
		case value.Bool, value.Int2, value.Int4, value.Int8, value.Date, value.Time, value.Timestamp,
			value.TimestampTZ, value.UUID:
			f.buf = append(f.buf, *v...)
		case value.Numeric, value.Float4, value.Float8:
			from := len(f.buf)
			f.buf = append(f.buf, *v...)
			if f.Decimal != '.' {
				if point := bytes.IndexByte(f.buf[from:], '.'); point >= 0 {
					f.buf[from+point] = byte(f.Decimal)
				}
			}
		default:
			f.text(*v)
		}
	}
	return f.endLine()
}

// text appends a text field. It quotes values that a spreadsheet would take for a formula or a
// number, such as 007, because some spreadsheets can be set to leave quoted fields unchanged.
func (f *csv) text(text string) {
	formula := text != "" && strings.IndexByte("=+-@\t\r", text[0]) >= 0
	if text != "" && !formula && text[0]-'0' > 9 && text[0] != ' ' && text[len(text)-1] != ' ' &&
		!strings.ContainsAny(text, f.quoted) && text != `\.` { // which would end the input of COPY
		f.buf = append(f.buf, text...)
		return
	}
	f.buf = append(f.buf, '"')
	if formula && f.ExcelSafe {
		f.buf = append(f.buf, '\'')
	}
	f.buf = append(append(f.buf, strings.ReplaceAll(text, `"`, `""`)...), '"')
}
