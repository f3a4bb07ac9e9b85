package statement

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"slices"
	"strings"
)

// The page begins with magic and its format number, and has its proof between the two other marks.
const (
	magic      = "<!DOCTYPE html>\n<!-- Weir statement, format "
	beginning  = magic + "1 -->\n"
	proofBegin = `<script type="application/octet-stream" id="proof">` + "\n"
	proofEnd   = "</script>\n"
)

//go:embed page.css
var style string

// ErrNewer reports a statement in a format that this release does not know.
var ErrNewer = errors.New("the statement has a newer format: use a newer release")

// Normalise undoes what editors and mail programs do to a text file. No value is affected, since
// the page escapes their carriage returns.
func Normalise(file []byte) []byte {
	return bytes.ReplaceAll(bytes.TrimPrefix(file, []byte("\ufeff")), []byte("\r\n"), []byte("\n"))
}

// Is reports whether a file is a web page, and so is no plain proof file.
func Is(file []byte) bool {
	return bytes.HasPrefix(bytes.TrimPrefix(file, []byte("\ufeff")), []byte("<!DOCTYPE html>"))
}

// Unwrap returns the request and the proof file in a normalised page. Neither is verified.
func Unwrap(page []byte) (r Request, proof []byte, err error) {
	if bytes.HasPrefix(page, []byte(magic)) && !bytes.HasPrefix(page, []byte(beginning)) {
		return r, nil, ErrNewer
	}
	_, rest, _ := bytes.Cut(page, []byte(proofBegin))
	rest, _, _ = bytes.Cut(rest, []byte(proofEnd))
	request, encoded, _ := bytes.Cut(rest, []byte("\n"))
	proof, err = base64.StdEncoding.AppendDecode(nil, encoded)
	if err != nil || json.Unmarshal(request, &r) != nil {
		return r, nil, errors.New("the page is not a statement, or its proof is damaged")
	}
	return r, proof, nil
}

// Page returns the file of a statement, given its attested answer.
func (s *Statement) Page(proof []byte) []byte {
	var b bytes.Buffer
	party := text(s.Role)
	if s.Subject != "" {
		party = text(s.Subject) + ", a customer in the role " + party
	}
	fmt.Fprintf(&b, beginning+`<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Statement for %[2]s</title>
<style>
%[1]s</style>
<h1>Statement for %[3]s %[2]s</h1>
<dl>
<dt>Party<dd>%[4]s
<dt>Issued from<dd>%[5]s.%[6]s, which belongs to %[7]s, and was approved by %[11]s
<dt>Closed<dd>%[8]s, in block %[9]d of %[10]s
`, style, text(s.Period), text(s.Column), party, text(s.Schema), text(s.View), text(s.Owner),
		text(s.Closing.At), s.Closing.Height, text(s.ChainID),
		text(cmp.Or(strings.Join(s.Approvers, ", "), "nobody")))
	flags := s.writeDatabase(&b)
	b.WriteString("</dl>\n")
	if s.Closing.Incomplete {
		b.WriteString("<p><strong>" + IncompleteText + "</strong>\n")
	}
	for part := range s.Tables {
		if t := &s.Tables[part]; len(t.Rows) > 0 || part == partLines {
			t.write(&b, part == partTotals)
		}
	}
	b.WriteString("<h2>Formulas and approvers as of the close</h2>\n")
	for _, f := range s.Formulas {
		f.write(&b)
	}
	request, _ := json.Marshal(s.Request) // strings cannot fail, and < is escaped
	fmt.Fprintf(&b, `<footer>
<p>Opening this file proves nothing. To check that validators have attested all that it shows, run
<code>weir verify FILE --trust genesis.json%s</code>, or drop it on the page Check of a console.
<p>Rules <code>%s</code><br>Genesis <code>%x</code>
</footer>
%s%s
`, flags, text(s.Closing.Rules), []byte(s.Genesis), proofBegin, request)
	for line := range slices.Chunk(proof, 57) {
		b.WriteString(base64.StdEncoding.EncodeToString(line) + "\n")
	}
	b.WriteString(proofEnd)
	return b.Bytes()
}

func (t *Table) write(b *bytes.Buffer, strong bool) {
	fmt.Fprintf(b, "<h2>%s</h2>\n", t.Title)
	if len(t.Rows) == 0 {
		b.WriteString("<p>There are none for this party.\n")
		return
	}
	fmt.Fprintf(b, "<table data-strong=%t>\n<thead><tr>", strong)
	for _, c := range t.Columns {
		fmt.Fprintf(b, "<th class=%s>%s", c.Type, text(c.Name))
	}
	b.WriteString("\n<tbody>\n")
	for _, row := range t.Rows {
		b.WriteString("<tr>")
		for i, v := range row {
			if fmt.Fprintf(b, "<td class=%s>", t.Columns[i].Type); v != nil {
				b.WriteString(text(*v))
			}
		}
		b.WriteString("\n")
	}
	b.WriteString("</table>\n")
}

func (f *Formula) write(b *bytes.Buffer) {
	control := "It belongs to " + text(f.Owner)
	if len(f.Approvers) > 0 {
		control += ", and was approved by " + text(strings.Join(f.Approvers, ", "))
	}
	name := f.Name
	if f.Schema != "" { // an object without a history has none
		name = f.Schema + "." + name
	}
	fmt.Fprintf(b, "<section>\n<h3>%s %s</h3>\n<p>%s.\n<pre>\n", text(f.Kind), text(name), control)
	for line := range strings.Lines(f.Definition) {
		b.WriteString(text(strings.TrimRight(line, "\r\n")) + "\n")
	}
	b.WriteString("</pre>\n</section>\n")
}

// text returns a user's text as HTML. It spells out the characters that are invisible, or that
// reorder those around them. The list is part of the format, so it is not that of package term.
func text(s string) string {
	var b strings.Builder
	for _, c := range s {
		switch {
		case c < ' ' && c != '\t', c >= 0x7f && c < 0xa0, c == 0xad, c == 0x61c, c == 0xfeff,
			c >= 0x200b && c <= 0x200f, c >= 0x2028 && c <= 0x202e, c >= 0x2060 && c <= 0x206f:
			fmt.Fprintf(&b, `\u%04x`, c)
		default:
			b.WriteRune(c)
		}
	}
	return html.EscapeString(b.String())
}

// writeDatabase says who vouches for a statement from a private database. It returns the flags that
// weir verify then needs.
func (o *Origin) writeDatabase(b *bytes.Buffer) (flags string) {
	if o.Database == "" {
		return ""
	}
	fmt.Fprintf(b, "<dt>Private database<dd>%s, of %s\n<dt>Signed by<dd>%s", text(o.Database),
		text(strings.Join(o.Members, ", ")), text(strings.Join(o.SignedBy, ", ")))
	flags = " --database " + text(o.Database)
	if o.Alone {
		b.WriteString(" <strong>alone: the other members have not confirmed this statement</strong>")
		flags += " --signed-by MEMBER"
	}
	b.WriteString("\n")
	return flags
}
