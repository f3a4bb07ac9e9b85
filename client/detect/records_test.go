package detect

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// read formats all records of in, each with its line number and with quoted fields in <>.
func read(all string, in io.Reader, separator byte) string {
	var b strings.Builder
	r := NewRecords(in, separator)
	for {
		fields, err := r.Next()
		var bad *RecordError
		switch {
		case errors.Is(err, io.EOF):
			return b.String()
		case errors.As(err, &bad):
			fmt.Fprintf(&b, "%v;", err)
			continue
		case err != nil:
			return err.Error()
		}
		if !strings.HasSuffix(all[:r.End()], string(r.Raw())) {
			return fmt.Sprintf("%q does not end at byte %d", r.Raw(), r.End())
		}
		fmt.Fprintf(&b, "%d", r.Line())
		for _, f := range fields {
			if f.Quoted {
				fmt.Fprintf(&b, "|<%s>", f.Text)
			} else {
				fmt.Fprintf(&b, "|%s", f.Text)
			}
		}
		b.WriteString(";")
	}
}

func TestRecords(t *testing.T) {
	for in, want := range map[string]string{
		"":                         "",
		"a,b\n1,\"\"\n2,\n":        "1|a|b;2|1|<>;3|2|;",
		"a\r\n\"x\r\ny\"\r\n\r\nz": "1|a;2|<x\r\ny>;4|;5|z;",
		"a,b\r1,2\r":               "1|a|b;2|1|2;",
		"a\rb\nc\r\nd":             "1|a;2|b;3|c;4|d;",
		"\"a\"\"b\",c":             "1|<a\"b>|c;",
		"1/2\" x,3\"\n2\n":         "1|1/2\" x|3\";2|2;",
		`="01",="a"&"b",="`:        `1|<01>|="a"&"b"|=";`,
		"1, \"x\"\n2\n": "line 1: a space before the opening quote of a field: " +
			"remove it, or put the field in quotes;2|2;",
		"\"x\"y,1\n2\n": "line 1: text after the closing quote of a field; " +
			"double a quote inside a field;2|2;",
		"1\n\"x\n2\n": "1|1;line 2: a closing quote is missing;3|2;",
	} {
		if got := read(in, strings.NewReader(in), ','); got != want {
			t.Errorf("%q: %q, not %q", in, got, want)
		}
		if got := read(in, iotest.OneByteReader(strings.NewReader(in)), ','); got != want {
			t.Errorf("%q byte by byte: %q, not %q", in, got, want)
		}
	}
}

func TestMaxRecord(t *testing.T) {
	for n, ok := range map[int]bool{MaxRecord - 1: true, MaxRecord: false} {
		_, err := NewRecords(strings.NewReader(strings.Repeat("x", n)+"\n1\n"), ',').Next()
		if (err == nil) != ok {
			t.Errorf("%d bytes: %v", n, err)
		}
	}
}

// FuzzRecords checks that the result does not depend on how the input is split into reads.
func FuzzRecords(f *testing.F) {
	f.Add("a,b\r\n1,\"x\"\"\r\ny\"\n\r,\n")
	f.Fuzz(func(t *testing.T, in string) {
		whole := read(in, strings.NewReader(in), ',')
		if cut := read(in, iotest.OneByteReader(strings.NewReader(in)), ','); cut != whole {
			t.Errorf("%q: %q, byte by byte %q", in, whole, cut)
		}
	})
}
