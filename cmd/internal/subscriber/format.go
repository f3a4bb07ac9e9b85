package subscriber

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/edge/sink/format"
	"weir/internal/term"
)

// lineFormat formats changes as lines. Each line depends only on its own change. Control
// characters are never written to a terminal.
type lineFormat struct {
	head func(b *bytes.Buffer, names []string, terminal bool)
	row  func(b *bytes.Buffer, names []string, height int64, c *api.RowChange, terminal bool)
	// proof adds the proof reference to the last line. It is nil if the format has no field for that.
	proof func(b *bytes.Buffer, text string)
}

var lineFormats = map[string]lineFormat{
	cli.Text: {func(*bytes.Buffer, []string, bool) {}, textRow, nil},
	cli.JSON: {func(*bytes.Buffer, []string, bool) {}, jsonRow, jsonProof},
	"csv":    {csvHead, csvRow, nil},
}

// textRow writes a line such as "block 12 + meter=m1 total=3".
func textRow(b *bytes.Buffer, names []string, height int64, c *api.RowChange, _ bool) {
	sign := "+"
	if c.Diff < 0 {
		sign = "-"
	}
	fmt.Fprintf(b, "block %d %s", height, sign)
	for i, v := range c.Row {
		text := "NULL"
		if v != nil {
			text = term.Printable(*v)
		}
		fmt.Fprintf(b, " %s=%s", term.Printable(names[i]), text)
	}
	b.WriteByte('\n')
}

// jsonRow writes an object with the height, the diff, and the row keyed by column name.
func jsonRow(b *bytes.Buffer, names []string, height int64, c *api.RowChange, _ bool) {
	fmt.Fprintf(b, `{"height":%d,"diff":%d,"row":{`, height, c.Diff)
	for i, v := range c.Row {
		if i > 0 {
			b.WriteByte(',')
		}
		jsonText(b, &names[i])
		b.WriteByte(':')
		jsonText(b, v)
	}
	b.WriteString("}}\n")
}

// jsonProof adds the member "proof" to the last object.
func jsonProof(b *bytes.Buffer, text string) {
	b.Truncate(b.Len() - len("}\n"))
	b.WriteString(`,"proof":` + text + "}\n")
}

// jsonText writes a JSON string or null, with control and bidirectional characters escaped.
func jsonText(b *bytes.Buffer, text *string) {
	out, _ := json.Marshal(text) // encoding a string cannot fail
	for _, r := range string(out) {
		if r > 0x7e && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
			fmt.Fprintf(b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
}

func csvHead(b *bytes.Buffer, names []string, terminal bool) {
	b.WriteString(format.ChangeColumn(format.Height, names) + "," +
		format.ChangeColumn(format.Diff, names))
	for _, n := range names {
		csvText(b, &n, terminal)
	}
	b.WriteByte('\n')
}

func csvRow(b *bytes.Buffer, _ []string, height int64, c *api.RowChange, terminal bool) {
	fmt.Fprintf(b, "%d,%d", height, c.Diff)
	for _, v := range c.Row {
		csvText(b, v, terminal)
	}
	b.WriteByte('\n')
}

// csvText appends a field as COPY does: NULL is empty, and an empty string is quoted.
func csvText(b *bytes.Buffer, v *string, terminal bool) {
	b.WriteByte(',')
	if v == nil {
		return
	}
	text := *v
	if terminal {
		text = term.Printable(text)
	}
	if text != "" && !strings.ContainsAny(text, ",\"\r\n") {
		b.WriteString(text)
		return
	}
	b.WriteString(`"` + strings.ReplaceAll(text, `"`, `""`) + `"`)
}
