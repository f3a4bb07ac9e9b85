package format

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/value"
)

func printed(rows [][]*string) string {
	var lines []string
	for _, r := range rows {
		var cells []string
		for _, c := range r {
			if c == nil {
				cells = append(cells, "NULL")
				continue
			}
			cells = append(cells, "<"+*c+">")
		}
		lines = append(lines, strings.Join(cells, " "))
	}
	return strings.Join(lines, "; ")
}

func TestReadCopy(t *testing.T) {
	csv := CopyFormat{CSV: true, Delimiter: ','}
	for _, c := range []struct {
		format     CopyFormat
		data, want string
	}{
		{TextCopy, "", ""},
		{TextCopy, "1\ta\n2\t\\N\n", "<1> <a>; <2> NULL"},
		{TextCopy, "a\\tb\\\\\t\r\n\\.\nrest\n", "<a\tb\\> <>"},
		{TextCopy, "1\t\\x41\\101\n", "<1> <AA>"},
		{TextCopy, "\\xg\\x4\\7\\18\\xc3\\xa4", "<xg\x04\a\x018ä>"},
		{TextCopy, "a\\\nb\t\\\t\n", "<a\nb> <\t>"},
		{TextCopy, "1\ta\r2\tb\r", "<1> <a>; <2> <b>"},
		{csv, "1,a\r2,b", "<1> <a>; <2> <b>"},
		{csv, "1,\"a\r\nb\"\r\n2,\"b\n\"\r\n", "<1> <a\r\nb>; <2> <b\n>"},
		{TextCopy, "\n", "<>"},
		{TextCopy, "x\\", "<x>"},
		{csv, "1,\"a,\"\"b\"\"\"\n2,\n3,\"\"", "<1> <a,\"b\">; <2> NULL; <3> <>"},
		{csv, "\"two\nlines\",x\r\n", "<two\nlines> <x>"},
		{
			CopyFormat{CSV: true, Header: true, Delimiter: ';', Null: "nil"},
			"a;b\nnil;\"nil\"\n",
			"NULL <nil>",
		},
	} {
		rows, err := ReadCopy([]byte(c.data), c.format)
		if got := printed(rows); err != nil || got != c.want {
			t.Errorf("%q: %s, %v, not %s", c.data, got, err, c.want)
		}
	}
	if _, err := ReadCopy([]byte("1,\"open"), csv); err == nil {
		t.Error("an open quote is accepted")
	}
}

func TestReadBinaryCopy(t *testing.T) {
	types := []value.Type{value.Of(value.Int4), value.Of(value.Text)}
	head := CopySignature + "\x00\x00\x00\x00\x00\x00\x00\x01x"
	data := head + "\x00\x02\x00\x00\x00\x04\x00\x00\x00\x07\x00\x00\x00\x01a" +
		"\x00\x02\xff\xff\xff\xff\x00\x00\x00\x00\xff\xff"
	rows, err := ReadCopy([]byte(data), CopyFormat{Binary: types})
	if got := printed(rows); err != nil || got != "<7> <a>; NULL <>" {
		t.Errorf("%s, %v", got, err)
	}
	for n := range len(data) {
		whole := n == len(head) || n == len(head)+15 || n == len(data)-2 // rows
		_, err := ReadCopy([]byte(data[:n]), CopyFormat{Binary: types})
		if whole != (err == nil) {
			t.Errorf("%d bytes of %d: %v", n, len(data), err)
		}
	}
}

// FuzzBinaryCopy reads what nobody has written.
func FuzzBinaryCopy(f *testing.F) {
	f.Add([]byte("\x00\x01\x00\x00\x00\x04\x00\x00\x00\x07\xff\xff"), uint8(value.Int4))
	f.Fuzz(func(t *testing.T, data []byte, kind uint8) {
		k := value.Kind(kind)
		if k == value.Null || k >= value.Array {
			return
		}
		data = append([]byte(CopySignature+"\x00\x00\x00\x00\x00\x00\x00\x00"), data...)
		rows, err := ReadCopy(data, CopyFormat{Binary: []value.Type{value.Of(k)}})
		if err != nil && len(rows) > 0 {
			t.Error("rows and an error")
		}
	})
}

// FuzzReadCopy writes what it has read and reads the same again.
func FuzzReadCopy(f *testing.F) {
	f.Add([]byte("1\ta\\\\\n\\N\t\n"), false)
	f.Add([]byte("1,\"a,\"\"b\"\"\"\n2,\n"), true)
	f.Fuzz(func(t *testing.T, data []byte, csv bool) {
		format := TextCopy
		if csv {
			format = CopyFormat{CSV: true, Delimiter: ','}
		}
		rows, err := ReadCopy(data, format)
		if err != nil {
			return
		}
		var b []byte
		for _, r := range rows {
			for i, c := range r {
				if i > 0 {
					b = append(b, format.Delimiter)
				}
				switch {
				case c == nil:
					b = append(b, format.Null...)
				case csv:
					b = AppendCSV(b, []byte(*c), format, len(r) == 1 && *c == `\.`)
				default:
					b = AppendCopyText(b, []byte(*c), format.Delimiter)
				}
			}
			b = append(b, '\n')
		}
		again, err := ReadCopy(b, format)
		if err != nil || printed(again) != printed(rows) {
			t.Fatalf("%q became %q, %v", printed(rows), printed(again), err)
		}
	})
}

// TestCopyErrors has the words of PostgreSQL 15.
func TestCopyErrors(t *testing.T) {
	csv := CopyFormat{CSV: true, Delimiter: ','}
	match := CopyFormat{CSV: true, Delimiter: ',', Header: true, Match: []string{"first", "last"}}
	for _, c := range []struct {
		format     CopyFormat
		data, want string
	}{
		{match, "first,last\n1,2\n", ""},
		{match, "last,first\n1,2\n", "column name mismatch in header line field 1: " +
			`got "last", expected "first" (SQLSTATE 22P04)`},
		{match, "first\n", "wrong number of fields in header line: got 1, expected 2 (SQLSTATE 22P04)"},
		{match, "", "wrong number of fields in header line: got 1, expected 2 (SQLSTATE 22P04)"},
		{match, "first,\n", "column name mismatch in header line field 2: " +
			`got null value (""), expected "last" (SQLSTATE 22P04)`},
		{TextCopy, "a\r\nb\n", "literal newline found in data (SQLSTATE 22P04)"},
		{TextCopy, "a\nb\r\n", "literal carriage return found in data (SQLSTATE 22P04)"},
		{TextCopy, "a\rb\n", "literal newline found in data (SQLSTATE 22P04)"},
		{csv, "a\r\nb\n", "unquoted newline found in data (SQLSTATE 22P04)"},
		{csv, "a\nb\rc\n", "unquoted carriage return found in data (SQLSTATE 22P04)"},
		{csv, "1,\"a\n", "unterminated CSV quoted field (SQLSTATE 22P04)"},
		{TextCopy, "\\xff", "invalid byte sequence for encoding \"UTF8\" (SQLSTATE 22021)"},
	} {
		_, err := ReadCopy([]byte(c.data), c.format)
		if got := fmt.Sprint(err); got != c.want && !(err == nil && c.want == "") {
			t.Errorf("%q: %s, not %s", c.data, got, c.want)
		}
	}
}
