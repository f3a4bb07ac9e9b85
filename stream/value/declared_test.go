package value_test

import (
	"strings"
	"testing"

	"weir/stream/texttype"
	"weir/stream/value"
)

// TestDeclaredTypes checks that each declared type has PostgreSQL's name, can be parsed from that
// name, and coerces values correctly. For a value that does not fit, the last column is the
// expected SQLSTATE.
func TestDeclaredTypes(t *testing.T) {
	for _, c := range []struct {
		of              value.Type
		name, in, gives string
	}{
		{value.Varchar(3), "character varying(3)", "äöü", "äöü"},
		{value.Varchar(3), "character varying(3)", "abc  ", "abc"},
		{value.Varchar(3), "character varying(3)", "abcd", "22001"},
		{value.Varchar(value.MaxLength), "character varying(16383)", "a ", "a "},
		{value.Char(3), "character(3)", "a  ", "a"},
		{value.Char(3), "character(3)", "ab c", "22001"},
		{value.JSONText(), "json", `{"b":1,  "a":2}`, `{"b":1,  "a":2}`},
		{value.JSONText(), "json", `{b}`, "22P02"},
		{value.VarBit(3), "bit varying(3)", "xA", "22001"},
		{value.VarBit(value.MaxBits), "bit varying(128)", "101", "101"},
		{value.Spelled(texttype.Inet), "inet", "10.0.0.1/32", "10.0.0.1"},
		{value.Spelled(texttype.Bits), "bit varying", "2", "22P02"},
		{
			value.Rounded(value.Timestamp, 0), "timestamp(0) without time zone",
			"1969-12-31 23:59:59.5", "1969-12-31 23:59:59",
		},
		{value.Rounded(value.Time, 1), "time(1) without time zone", "10:00:00.25", "10:00:00.3"},
		{value.SixDigits(value.Time), "time(6) without time zone", "10:00:00.000001", "10:00:00.000001"},
		{value.Rounded(value.Interval, 2), "interval(2)", "-0.015 s", "-00:00:00.02"},
		{
			value.Rounded(value.TimestampTZ, 5), "timestamp(5) with time zone", "2024-01-01 00:00+00",
			"2024-01-01 00:00:00+00",
		},
	} {
		if again, ok := value.DeclaredNamed(c.name); c.of.String() != c.name || !ok || again != c.of {
			t.Errorf("%s is called %s, which is %v", c.name, c.of, again)
		}
		if err := c.of.Validate(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		d, err := value.Parse(c.in, c.of)
		got := value.Format(d)
		if err != nil {
			got = err.SQLState
		}
		if got != c.gives {
			t.Errorf("%q as %s gives %q, not %q", c.in, c.name, got, c.gives)
		}
	}
	for _, name := range []string{
		"character(0)", "character varying(16384)", "time(7) without time zone", "text(3)", "",
		"bit varying(0)", "bit varying(129)",
	} {
		if of, ok := value.DeclaredNamed(name); ok {
			t.Errorf("%q is taken for %v", name, of)
		}
	}
	long := value.NewText(strings.Repeat("ä", 5))
	if cut, err := value.Varchar(4).Fit(long, true); err != nil || cut.S != "ääää" {
		t.Errorf("a cast cuts to %q, %v", cut.S, err)
	}
	if got := value.Char(4).Padded(nil, []byte("ä")); string(got) != "ä   " {
		t.Errorf("char(4) shows %q", got)
	}
}
