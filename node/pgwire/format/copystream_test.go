package format

import (
	"errors"
	"fmt"
	"math/rand"
	"strings"
	"testing"
	"unicode/utf8"

	"weir/stream/value"
)

// FuzzCopyStream checks that parsing data in chunks gives the same rows and the same error as
// parsing it at once.
func FuzzCopyStream(f *testing.F) {
	head := CopySignature + "\x00\x00\x00\x00\x00\x00\x00\x01x"
	row := "\x00\x02\x00\x00\x00\x01b\x00\x00\x00\x01a"
	for kind, data := range []string{
		"1\ta\n2\t\\N\n\\.\nrest", "1,\"a\r\nb\"\r\n2,\n3,x\r\n", "a,b\n1,\"x",
		head + row + row + "\xff\xff",
		"1\n", "1\t2\t3\n", "a\\\nb\t\\\t\n", "1\ta\r2\tb\r",
	} {
		for _, size := range []uint8{1, 2, 5, 200} {
			f.Add([]byte(data), uint8(kind), size)
		}
	}
	r := rand.New(rand.NewSource(1))
	pieces := []string{"a", "-+é-+-", ",", ",", `"`, `""`, `"b"`, `"c,d"`, "\n"}
	for range 2000 {
		var data []byte
		for range 1 + r.Intn(7) {
			data = append(data, pieces[r.Intn(len(pieces))]...)
		}
		f.Add(data, uint8(1), uint8(200))
	}
	f.Fuzz(func(t *testing.T, data []byte, kind, size uint8) {
		types := []value.Type{value.Of(value.Text), value.Of(value.Text)}
		form := []CopyFormat{
			TextCopy,
			{CSV: true, Delimiter: ','},
			{CSV: true, Delimiter: ',', Header: true},
			{Binary: types},
		}[kind%4]
		want, err := ReadCopy(data, form)
		wrong := ""
		for _, r := range want {
			if len(r) != len(types) && wrong == "" {
				wrong = "22P04"
			}
			for _, v := range r {
				if v != nil && (!utf8.ValidString(*v) || strings.Contains(*v, "\x00")) {
					wrong = "22021"
				}
			}
		}
		var got [][]*string
		cols := vectors(value.Text, value.Text)
		s := NewCopyStream(form, []string{"a", "b"}, cols)
		keep := func() error {
			one := make([]*string, len(cols))
			for i, v := range cols {
				if d := v.Datum(len(got)); !d.IsNull() {
					one[i] = &d.S
				}
			}
			got = append(got, one)
			return nil
		}
		var failed error
		for step := int(max(size, 1)); failed == nil && len(data) > 0; {
			n := min(step, len(data))
			failed, data = s.Read(data[:n], false, keep), data[n:]
		}
		if failed == nil {
			failed = s.Read(nil, true, keep)
		}
		if (failed != nil) != (err != nil || wrong != "") {
			t.Fatalf("%v, the whole: %v %s", failed, err, wrong)
		}
		if failed == nil && printed(got) != printed(want) {
			t.Fatalf("%s, the whole: %s", printed(got), printed(want))
		}
	})
}

// TestCopyStreamLines checks that Line is the line of the error.
func TestCopyStreamLines(t *testing.T) {
	csv := CopyFormat{CSV: true, Delimiter: ',', Header: true}
	for _, c := range []struct {
		format CopyFormat
		data   string
		line   int
		err    string
	}{
		{TextCopy, "1\ta\nx\tb\n", 2, `invalid input syntax for type integer: "x"`},
		{TextCopy, "1\ta\n2\n", 2, `missing data for column "b"`},
		{TextCopy, "1\ta\tb\n", 1, "extra data after last expected column"},
		{csv, "a,b\n1,\"two\nlines\"\nx,y\n", 4, `invalid input syntax for type integer: "x"`},
	} {
		s := NewCopyStream(c.format, []string{"a", "b"}, vectors(value.Int4, value.Text))
		err := s.Read([]byte(c.data), true, func() error { return nil })
		if s.Line != c.line || !strings.Contains(fmt.Sprint(err), c.err) {
			t.Errorf("%q: line %d, %v", c.data, s.Line, err)
		}
	}
}

// TestCopyRowLimit checks that a row may span chunks, up to MaxCopyRow.
func TestCopyRowLimit(t *testing.T) {
	for n, want := range map[int]string{MaxCopyRow: "", MaxCopyRow + 1: "54000"} {
		s := NewCopyStream(TextCopy, []string{"a"}, vectors(value.Text))
		err := s.Read(make([]byte, n), false, nil)
		e, _ := errors.AsType[*Error](err)
		if (err == nil) != (want == "") || err != nil && e.SQLState != want {
			t.Errorf("%d bytes: %v", n, err)
		}
	}
}

func vectors(kinds ...value.Kind) (cols []*value.Vec) {
	for _, k := range kinds {
		cols = append(cols, value.NewVec(value.Of(k), 0))
	}
	return cols
}
