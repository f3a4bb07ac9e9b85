package template

import (
	"strings"
	"testing"

	"weir/stream/sql/parse"
	"weir/stream/value"
)

// shapes maps statements to their keys with parameters, followed by their literals. Those without a
// shape map to "".
var shapes = map[string]string{
	"UPDATE t SET n = n + -5 WHERE i=7;":      "UPDATE t SET n = n + $1 WHERE i= $2 ; -5|7",
	"update t set n=n -5, m=-5":               "update t set n=n - $1 , m=-5 5",
	"update t set n = -5::text, f = -0.0":     "update t set n = -5::text, f = -0.0 ",
	"INSERT INTO t1 VALUES ('it''s', 1.50)":   "INSERT INTO t1 VALUES ( $1 , $2 ) it's|1.50",
	`DELETE FROM "a'1" WHERE a IN (1, 2)`:     `DELETE FROM "a'1" WHERE a IN ( $1 , $2 ) 1|2`,
	"DELETE FROM t RETURNING 1, 2":            "DELETE FROM t RETURNING 1, 2 ",
	"CALL p('1'::char(5), f(2, (3)), 4)":      "CALL p( $1 ::char(5), f(2, (3)), $2 ) 1|4",
	"SELECT f(1, date '2020-01-01')":          "SELECT f( $1 , date '2020-01-01') 1",
	"/**/ SET STATEMENT a='x' FOR CALL p(2)":  "/**/ SET STATEMENT a='x' FOR CALL p( $1 ) 2",
	"SELECT a + 1 FROM t WHERE k = 2 LIMIT 3": "SELECT a + 1 FROM t WHERE k = $1 LIMIT 3 2",
	"UPDATE t SET n = 1234567890123456789":    "UPDATE t SET n = 1234567890123456789 ",

	"UPDATE t SET n = 1e3": "", "UPDATE t SET n = 1 -- x": "", "UPDATE t SET n = $1": "",
	`UPDATE t SET v = E'\''`: "", "UPDATE t SET a[1] = 2": "", "UPDATE t SET v = 'x": "",
	"UPDATE t SET n = 1; DROP TABLE t": "", "UPDATE t SET n = (SELECT 1)": "", "SELECT 1": "",
	"SELECT a FROM t WHERE k IN (SELECT 1)": "", "SELECT (SELECT 1 FROM t WHERE k = 1)": "",
	"SELECT f(1) FROM t": "", "SELECT f(1) INTO t": "", "/* /* */ */ CALL p(1)": "", "SET a = 1": "",
}

func TestScan(t *testing.T) {
	for text, want := range shapes {
		got := ""
		if shape, ok := Scan(text, true); ok {
			key, _ := withParameters(shape.Key)
			got = strings.Join(strings.Fields(key), " ") + " " + strings.Join(shape.literals, "|")
		}
		if got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestLongestStatementWithAShape(t *testing.T) {
	const text = "CALL p(1)"
	for extra := range 2 {
		_, ok := Scan(text+strings.Repeat(" ", MaxBytes-len(text)+extra), true)
		if ok != (extra == 0) {
			t.Errorf("%d bytes: %v", MaxBytes+extra, ok)
		}
	}
}

// FuzzScan checks that PostgreSQL's lexer finds the same strings, and no other change of tokens, if
// the key parses at all.
func FuzzScan(f *testing.F) {
	for text := range shapes {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		shape, ok := Scan(text, true)
		if !ok {
			return
		}
		key, types := withParameters(shape.Key)
		if _, err := parse.Parse(key); err != nil {
			return
		}
		generic, _ := parse.Tokens(key)
		tokens, err := parse.Tokens(text)
		if err != nil {
			t.Fatalf("only the key can be read: %v", err)
		}
		next := 0
		for _, g := range generic {
			if key[g.Start] == '$' {
				literal := shape.literals[next]
				isString := types[next].Kind == value.Null
				if next++; !isString && literal[0] == '-' {
					tokens = tokens[1:]
				}
				if isString != (tokens[0].Kind == parse.String) || isString && tokens[0].Text != literal {
					t.Fatalf("took %q for the token %+v", literal, tokens[0])
				}
			} else if g.Kind != tokens[0].Kind || g.Text != tokens[0].Text {
				t.Fatalf("the token %+v has become %+v", tokens[0], g)
			}
			tokens = tokens[1:]
		}
		if len(tokens) > 0 || next != len(shape.literals) {
			t.Fatalf("%q does not have the tokens of the text", key)
		}
	})
}
