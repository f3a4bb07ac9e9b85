package sqlquote

import "testing"

func TestQuoting(t *testing.T) {
	for _, c := range []struct{ in, ident, literal string }{
		{"", `""`, `''`},
		{"a.b", `"a.b"`, `'a.b'`},
		{`'a''"b"`, `"'a''""b"""`, `'''a''''"b"'`},
		{"é\\\n\xff", "\"é\\\n\xff\"", "'é\\\n\xff'"},
	} {
		if ident, literal := Ident(c.in), Literal(c.in); ident != c.ident || literal != c.literal {
			t.Errorf("%q: got %s and %s, want %s and %s", c.in, ident, literal, c.ident, c.literal)
		}
	}
}
