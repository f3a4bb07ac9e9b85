package parse

import (
	"slices"
	"strings"
	"testing"
)

// TestSplitByTheParsersTokens checks that a semicolon in a string, quoted name or comment does not
// end a statement.
func TestSplitByTheParsersTokens(t *testing.T) {
	for _, c := range []struct {
		text, rest string
		list       []string
		open       bool
	}{
		{text: `SELECT E'it\'s; x'; SELECT 2;`, list: []string{`SELECT E'it\'s; x'`, "SELECT 2"}},
		{text: `;; SELECT ";" /* ; /* */ ; */; -- ;`, list: []string{`SELECT ";" /* ; /* */ ; */`}},
		{text: "SELECT $a$;$a$; SELECT 1", list: []string{"SELECT $a$;$a$"}, rest: "SELECT 1"},
		{text: "SELECT 1; SELECT 'a;", list: []string{"SELECT 1"}, rest: "SELECT 'a;", open: true},
		{text: "SELECT /* ;", rest: "SELECT /* ;", open: true},
		{text: "SELECT $$ ;", rest: "SELECT $$ ;", open: true},
		{text: `SELECT "a;`, rest: `SELECT "a;`, open: true},
		{text: " -- nothing\n"},
	} {
		list, rest, open := Split(c.text)
		if !slices.Equal(list, c.list) || rest != c.rest || open != c.open {
			t.Errorf("%s: %q, %q, %v", c.text, list, rest, open)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add("SELECT ';'; SELECT $a$;$a$ -- ;\n/* ; */")
	f.Fuzz(func(t *testing.T, text string) {
		list, rest, open := Split(text)
		if open && rest == "" {
			t.Errorf("%q: what is open?", text)
		}
		for _, s := range list {
			if !strings.Contains(text, s) || s == "" {
				t.Errorf("%q is no part of %q", s, text)
			}
		}
	})
}
