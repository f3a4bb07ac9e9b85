package detect

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"weir/stream/value"
)

// PlainTime must agree with value.Parse on every input that it accepts.
func FuzzPlainTime(f *testing.F) {
	f.Add("2026-01-31 10:00:59")
	f.Add("0001-02-29T24:00:60")
	f.Fuzz(func(t *testing.T, text string) {
		micros, ok := PlainTime(text)
		if !ok {
			return
		}
		d, err := value.Parse(text, value.Of(value.Timestamp))
		if err != nil || d.I != micros {
			t.Errorf("%q: %d, %v, not %d", text, d.I, err, micros)
		}
	})
}

func TestPlainNumber(t *testing.T) {
	for _, c := range []struct {
		text, mark, want string
	}{
		{"1.234,5", ",", "1234.5"},
		{"1.234,5", ".", "no"},
		{"1,234.5", ".", "1234.5"},
		{"1 234 567,5", ",", "1234567.5"},
		{"1\u00a0234,5", ",", "1234.5"},
		{"1'234.5", ".", "1234.5"},
		{"-0,25", ",", "-0.25"},
		{"0,250", ".", "no"}, // a thousands group cannot follow a leading 0
		{"12.5", ",", "no"},
		{"1.23,4", ",", "no"},
		{"1,5e3", ",", "1.5e3"},
		{"12", ",", "12"},
	} {
		got, ok := plainNumber(c.text, c.mark[0])
		if !ok {
			got = "no"
		}
		if got != c.want {
			t.Errorf("%q with %s: %s, not %s", c.text, c.mark, got, c.want)
		}
	}
}

// At most MaxAbove records may precede the header.
func TestMaxAbove(t *testing.T) {
	cols := []Column{{Name: "id", Type: value.Of(value.Int8)}}
	for n, ok := range map[int]bool{MaxAbove: true, MaxAbove + 1: false} {
		l, err := FindLayout([]byte(strings.Repeat("x\n", n)+"id\n1\n"), "r", cols, Options{})
		if (err == nil) != ok || ok && l.Line != n+1 {
			t.Errorf("%d lines above: %v", n, err)
		}
	}
}

func TestFindText(t *testing.T) {
	for _, c := range []struct{ in, flag, want string }{
		{"", "", ":"},
		{"ä\n", "", ":ä\n"},
		{"\ufeffä", "", ":ä"},
		{"\ufeffä", "utf8", ":ä"},
		{"\xff\xfe\xe4\x00", "", "utf-16le:ä"},
		{"\xff\xfe\xe4\x00", "utf-16", "utf-16le:ä"},
		{"\xfe\xff\x00\xe4", "", "utf-16be:ä"},
		{"i\x00d\x00", "utf-16le", "utf-16le:id"},
		{"\xe4", "latin1", "windows-1252:ä"},
		{"\xe4", "utf-8", ":\xe4"},
		{"id\n\x00", "", ":id\n\x00"},
	} {
		text, err := FindText(strings.NewReader(c.in), 1<<20, Options{Encoding: c.flag})
		if err != nil {
			t.Fatalf("%q: %v", c.in, err)
		}
		got, err := io.ReadAll(text.Reader(strings.NewReader(c.in)))
		if err != nil || text.Name+":"+string(got) != c.want {
			t.Errorf("%q: %s:%q, %v", c.in, text.Name, got, err)
		}
	}
}

func TestEncodingIsNotGuessed(t *testing.T) {
	for _, c := range []struct{ in, flag, want string }{
		{"i\x00d\x00\n\x001\x00", "", "use --encoding utf-16le"},
		{"\x00i\x00d\x00\n", "", "or --encoding utf-16be"},
		{"ä ö\n\xfc\n", "", "line 2 is not UTF-8"},
		{"a\nb\nCaf\xe9", "", "line 3 is not UTF-8"},
		{"\x81", "", "--encoding windows-1252"},
		{"\ufeffä", "windows-1252", "byte-order mark of utf-8"},
		{"\xff\xfea\x00", "utf-8", "byte-order mark of utf-16le"},
	} {
		_, err := FindText(strings.NewReader(c.in), 1<<20, Options{Encoding: c.flag})
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: %v, not %s", c.in, err, c.want)
		}
	}
}

// TestValidatedSize checks that the validated part may end within a character, and that nothing
// after it counts.
func TestValidatedSize(t *testing.T) {
	const n = 64<<10 - 1
	in := strings.Repeat("x", n) + "ä\xff"
	for size, valid := range map[int64]bool{n + 1: true, n + 2: true, n + 3: false} {
		if _, err := FindText(strings.NewReader(in), size, Options{}); (err == nil) != valid {
			t.Errorf("%d bytes of %d: %v", size, len(in), err)
		}
	}
}
