package format

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/stream/value"
)

// ErrJSONNull refuses a jsonb null in NDJSON.
var ErrJSONNull = errors.New("a JSON null, which JSON cannot tell from NULL")

// ndjson writes one JSON object per row. Numbers keep all their digits, jsonb is embedded
// unchanged, and arrays become JSON arrays, or strings if that would change them.
type ndjson struct {
	Options
	lineBuffer
	types  []value.Type
	names  []string // encoded member names, with their comma and colon
	change []string // likewise, for the height, the index and the sign
}

func newNDJSON(w io.Writer, columns []api.RelationColumn, types []value.Type, o Options) *ndjson {
	f := &ndjson{Options: o, lineBuffer: lineBuffer{to: w}, types: types}
	for _, name := range changeColumns(columns) {
		f.change = append(f.change, `,"`+name+`":`)
	}
	f.change[0] = f.change[0][1:]
	for i, c := range columns {
		name := string(appendJSON(nil, c.Name)) + ":"
		if i > 0 || o.Changes {
			name = "," + name
		}
		f.names = append(f.names, name)
	}
	return f
}

func (f *ndjson) Write(r *Row) error {
	f.buf = append(f.buf, '{')
	if f.Changes {
		for i, n := range [...]int64{r.Height, r.Index, r.Diff} {
			f.buf = strconv.AppendInt(append(f.buf, f.change[i]...), n, 10)
		}
	}
	for i, v := range r.Values {
		f.buf = append(f.buf, f.names[i]...)
		if v == nil {
			f.buf = append(f.buf, "null"...)
			continue
		}
		if f.types[i].Kind == value.JSONB && *v == "null" {
			return fmt.Errorf("column %s has %w: export to a new target with --jsonb-as-text, or "+
				"jsonb_as_text in a [[sink]]", strings.Trim(f.names[i], ",:"), ErrJSONNull)
		}
		if f.types[i].Kind != value.Array {
			f.buf = appendValue(f.buf, *v, f.types[i].Kind)
			continue
		}
		d, err := value.Settings{}.ParseLossless(*v, f.types[i])
		if err != nil {
			return err
		}
		if dims, elems := value.ArrayDims(d), value.ArrayElems(d); fitsJSON(f.types[i], dims, elems) {
			f.buf = appendArray(f.buf, dims, elems)
		} else {
			f.buf = appendJSON(f.buf, *v)
		}
	}
	f.buf = append(f.buf, '}')
	return f.endLine()
}

// fitsJSON reports whether a JSON array can represent an array unambiguously.
func fitsJSON(t value.Type, dims []value.Dim, elems []value.Datum) bool {
	if hasBounds(dims) || len(dims) > 1 && (t.Elem == value.JSONB || t.ElemType().IsJSON()) {
		return false
	}
	return t.Elem != value.JSONB ||
		!slices.ContainsFunc(elems, func(e value.Datum) bool { return e.S == "null" })
}

// hasBounds reports whether the subscripts of an array do not start at 1.
func hasBounds(dims []value.Dim) bool {
	return slices.ContainsFunc(dims, func(d value.Dim) bool { return d.Lower != 1 })
}

// appendArray appends an array with one level of nesting for each dimension, as to_json does.
func appendArray(to []byte, dims []value.Dim, elems []value.Datum) []byte {
	to = append(to, '[')
	for at, step := 0, 1; at < len(elems); at += step {
		if at > 0 {
			to = append(to, ',')
		}
		switch step = len(elems) / dims[0].Len; {
		case len(dims) > 1:
			to = appendArray(to, dims[1:], elems[at:at+step])
		case elems[at].IsNull():
			to = append(to, "null"...)
		default:
			to = appendValue(to, value.Format(elems[at]), elems[at].Kind)
		}
	}
	return append(to, ']')
}

// appendValue appends a scalar value.
func appendValue(to []byte, text string, kind value.Kind) []byte {
	switch kind {
	case value.Bool:
		return strconv.AppendBool(to, text == "t")
	case value.Int2, value.Int4, value.Int8, value.JSONB:
		return append(to, text...)
	case value.Numeric, value.Float4, value.Float8:
		if last := text[len(text)-1]; last >= '0' && last <= '9' { // NaN and Infinity must be quoted
			return append(to, text...)
		}
	}
	return appendJSON(to, text)
}

// appendJSON appends text as a JSON string.
func appendJSON(to []byte, text string) []byte {
	for i := range len(text) {
		if c := text[i]; c < ' ' || c >= 0x7f || c == '"' || c == '\\' {
			b, _ := json.Marshal(text) // encoding a string cannot fail
			return append(to, b...)
		}
	}
	return append(append(append(to, '"'), text...), '"')
}
