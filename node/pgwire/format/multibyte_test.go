package format

import (
	"bytes"
	"testing"
	"unicode/utf8"

	"weir/stream/streamtest/postgres"
)

// TestMultibyteEqualsPostgres converts every character of each encoding in both directions.
func TestMultibyteEqualsPostgres(t *testing.T) {
	conn := postgres.Start(t)
	convert := func(text []byte, from, to string) []byte {
		r := conn.ExecParams(t.Context(), "SELECT convert($1, '"+from+"', '"+to+"')", [][]byte{text}, nil,
			[]int16{1}, []int16{1}).Read()
		if r.Err != nil {
			t.Fatal(r.Err)
		}
		return r.Rows[0][0]
	}
	same := func(what string, ours, theirs []byte) {
		want := bytes.Split(theirs, []byte{'\n'})
		for i, got := range bytes.Split(ours, []byte{'\n'}) {
			if !bytes.Equal(got, want[i]) && string(want[i]) != "\ufffd" {
				t.Errorf("%s: got %x, PostgreSQL has %x", what, got, want[i])
			}
		}
	}
	// PostgreSQL's table turns these characters of BIG5 into U+FFFD, and cannot encode them.
	const lost = "╴￣ˍ"
	for name, least := range map[string]int{
		"GBK": 21791, "GB18030": 1_111_000, "EUC_CN": 7445, "BIG5": 13400, "SJIS": 7300,
		"EUC_JP": 13000, "EUC_KR": 8227, "UHC": 17237,
	} {
		c, _ := FindCharset(name)
		var text, codes []byte
		for r := rune(0x80); r <= utf8.MaxRune && (r < 0x10000 || name == "GB18030"); r++ {
			_, ok := c.table.encode(nil, r)
			if ok && utf8.ValidRune(r) && !(name == "BIG5" && bytes.ContainsRune([]byte(lost), r)) {
				text = append(utf8.AppendRune(text, r), '\n')
			}
		}
		if n := bytes.Count(text, []byte{'\n'}); n < least {
			t.Errorf("%s has only %d characters", name, n)
		}
		codes, _ = c.Encode(nil, text)
		same("encoding "+name, codes, convert(text, "UTF8", name))
		for code := range c.table.(*multibyte).runes { // includes the duplicate codes
			codes = append(appendCode(codes, code), '\n')
		}
		text, _, err := c.Decode(codes, true)
		if err != nil {
			t.Fatal(err)
		}
		same("decoding "+name, text, convert(codes, name, "UTF8"))
	}
}
