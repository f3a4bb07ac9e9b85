package detect

import (
	"fmt"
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
	for in, want := range map[string]string{
		"":                      " <nil>",
		"ä\n":                   " <nil>",
		"\xff\xfea\x00":         "utf-16le <nil>",
		"\xfe\xff\x00a":         "utf-16be <nil>",
		"i\x00d\x00\n\x001\x00": "utf-16le <nil>",
		"ä ö\n\xfc": "line 2: byte 0xfc is not UTF-8, but the rest of the file is: " +
			"correct this character",
		"\x81": "line 1: byte 0x81 is not UTF-8: use --encoding, such as windows-1251 or gbk",
	} {
		text, err := FindText(strings.NewReader(in), 1<<20, Options{})
		got := fmt.Sprint(err)
		if err == nil {
			got = text.Name + " <nil>"
		}
		if got != want {
			t.Errorf("%q: %s, not %s", in, got, want)
		}
	}
	// A character may be split by the end of the sample or by the end of a read buffer.
	for _, n := range []int{256<<10 - 1, 256 << 10, 256<<10 + 1} {
		in := strings.Repeat("x", n) + "ä"
		for _, size := range []int64{int64(n) + 1, int64(n) + 2} {
			if _, err := FindText(strings.NewReader(in), size, Options{}); err != nil {
				t.Errorf("%d bytes of %d: %v", size, len(in), err)
			}
		}
	}
}
