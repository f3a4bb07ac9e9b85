package subscribe

import (
	"encoding/json"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/stream/batch"
	"weir/stream/value"
)

// httpChanges are rows of a feed, of which some columns are shown.
type httpChanges struct {
	rows  *batch.Batch
	shown []int
}

func (c httpChanges) empty() bool { return c.rows == nil || c.rows.Len == 0 }

// appendTo appends an event with these changes, as encoding/json writes an api.Changes. There can
// be millions of rows, so no value gets memory of its own.
func (c httpChanges) appendTo(to []byte, e *api.Changes) []byte {
	to = strconv.AppendInt(append(to, `{"height":`...), e.Height, 10)
	if e.Snapshot {
		to = append(to, `,"snapshot":true`...)
	}
	to = append(to, `,"changes":[`...)
	for i := range c.rows.Len {
		if i > 0 {
			to = append(to, ',')
		}
		to = strconv.AppendInt(append(to, `{"diff":`...), c.rows.Weight(i), 10)
		to = append(to, `,"row":[`...)
		for at, col := range c.shown {
			if at > 0 {
				to = append(to, ',')
			}
			if v := c.rows.Cols[col]; v.IsNull(i) {
				to = append(to, "null"...)
			} else {
				to = appendValue(to, v.Datum(i))
			}
		}
		to = append(to, "]}"...)
	}
	to = append(to, ']')
	if e.Whole {
		to = append(to, `,"whole":true`...)
	}
	return append(to, "}\n"...)
}

// appendValue appends the text of a value in quotes.
func appendValue(to []byte, d value.Datum) []byte {
	from := len(to)
	to = value.AppendText(append(to, '"'), d)
	for _, b := range to[from+1:] {
		if b < ' ' || b == '"' || b == '\\' || b == 0xe2 { // U+2028 begins with it
			return appendQuoted(to[:from], string(to[from+1:]))
		}
	}
	return append(to, '"')
}

// appendQuoted appends any text.
func appendQuoted(to []byte, text string) []byte {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(text); err != nil {
		panic(err) // a text always encodes
	}
	return append(to, strings.TrimSuffix(b.String(), "\n")...)
}
