package regex_test

import (
	"strconv"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/stream/ctype"
	"weir/stream/regex"
	"weir/stream/streamtest/postgres"
)

// TestEveryCharacterEqualsPostgres compares case mappings and classes with PostgreSQL for all
// Unicode planes that have assigned characters.
func TestEveryCharacterEqualsPostgres(t *testing.T) {
	longtest.Require(t, "compares 200,000 characters")
	pg := postgres.Start(t)
	patterns := strings.Fields(`[[:upper:]] [[:lower:]] [[:alpha:]] [[:alnum:]] [[:punct:]] [[:graph:]]
		[[:print:]] [[:cntrl:]] [[:blank:]] [[:xdigit:]] \d \s [^\W_] \y (?i)[ā-ǆ] (?i)[^K-Ω] (?i)[ϐ-Ⅿ]`)
	query := "SELECT n, ascii(lower(c)), ascii(upper(c))"
	var matchers []*regex.Matcher
	for _, p := range patterns {
		re, err := regex.CompileUnicode(p, "")
		if err != nil {
			t.Fatal(err)
		}
		query, matchers = query+", c ~ '"+p+"'", append(matchers, re.Matcher())
	}
	all, err := pg.Exec(t.Context(), `SELECT chr(x'1FAE8'::int) COLLATE "C.utf8" ~ '[[:print:]]'; `+
		query+` FROM (SELECT n, chr(n) COLLATE "C.utf8" c `+
		"FROM (SELECT generate_series(1, 55295) UNION ALL SELECT generate_series(57344, 204800) "+
		"UNION ALL SELECT generate_series(917504, 918015)) t (n)) t").ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if all[0].Rows[0][0][0] == 't' { // the server knows a character added in Unicode 15
		t.Skip("the C library of this machine has a later version of Unicode than " + ctype.Version)
	}
	for _, row := range all[1].Rows {
		n, _ := strconv.Atoi(string(row[0]))
		r := rune(n)
		if strconv.Itoa(int(ctype.ToLower(r))) != string(row[1]) ||
			strconv.Itoa(int(ctype.ToUpper(r))) != string(row[2]) {
			t.Fatalf("%U has the cases %s and %s in PostgreSQL", r, row[1], row[2])
		}
		for i, m := range matchers {
			if got, _ := m.Match(string(r)); got != (row[3+i][0] == 't') {
				t.Fatalf("%U ~ %s is %v", r, patterns[i], got)
			}
		}
	}
}
