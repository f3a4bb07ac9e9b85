package subscribe

import (
	"encoding/json"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/stream/batch"
	"weir/stream/value"
)

// httpChanges holds rows of a changefeed and the indexes of their visible columns.
type httpChanges struct {
	rows     *batch.Batch
	visible  []int
	settings value.Settings // for formatting values
}

func (c httpChanges) empty() bool { return c.rows == nil || c.rows.Len == 0 }

// appendTo appends an event with these changes, encoded as encoding/json would encode an
// api.Changes. It avoids an allocation per value, since there can be millions of rows.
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
		for at, col := range c.visible {
			if at > 0 {
				to = append(to, ',')
			}
			if v := c.rows.Cols[col]; v.IsNull(i) {
				to = append(to, "null"...)
			} else {
				to = appendValue(to, v.Datum(i), c.settings)
			}
		}
		to = append(to, "]}"...)
	}
	to = append(to, ']')
	if e.Whole {
		to = append(to, `,"whole":true`...)
	}
	if e.Renamed != nil {
		names, _ := json.Marshal(e.Renamed) // encoding strings cannot fail
		to = append(append(to, `,"renamed":`...), names...)
	}
	return append(to, "}\n"...)
}

// appendValue appends the text form of a value as a JSON string.
func appendValue(to []byte, d value.Datum, settings value.Settings) []byte {
	from := len(to)
	to = settings.AppendText(append(to, '"'), d)
	for _, b := range to[from+1:] {
		if b < ' ' || b == '"' || b == '\\' || b == 0xe2 { // 0xe2 is the first byte of U+2028
			return appendQuoted(to[:from], string(to[from+1:]))
		}
	}
	return append(to, '"')
}

// appendQuoted appends text as a JSON string, with escapes.
func appendQuoted(to []byte, text string) []byte {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(text); err != nil {
		panic(err) // encoding a string cannot fail
	}
	return append(to, strings.TrimSuffix(b.String(), "\n")...)
}
