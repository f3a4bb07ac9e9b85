package rules

import (
	"testing"

	"weir/stream/plan"
)

func TestQueryComputes(t *testing.T) {
	for text, want := range map[string]bool{
		"TABLE a.due;": false,
		`SELECT DISTINCT d.*, eur e, "from" AS f FROM a.due d WHERE 2 * eur > 1 ORDER BY 1`: false,
		"SET STATEMENT timezone = 'UTC' FOR SELECT * FROM due AS OF HEIGHT 5":               false,
		"WITH due AS (SELECT * FROM due WHERE (k) = 'a'), b AS (TABLE c) TABLE due":         false,

		"WITH due AS (TABLE a), b AS (SELECT 1) TABLE b": true,
		"WITH due AS (":                                       true,
		"SELECT 30 AS eur FROM due":                           true,
		"SELECT eur * eur FROM due":                           true,
		"SELECT eur::int FROM due":                            true,
		"SELECT eur ISNULL FROM due":                          true,
		"SELECT current_date FROM due":                        true,
		"SELECT sum(eur) FROM due":                            true,
		"SELECT eur FROM due, other":                          true,
		"SELECT eur FROM due d (kwh, eur)":                    true,
		"SELECT eur FROM due NATURAL JOIN other":              true,
		"SELECT eur FROM due WHERE true UNION ALL VALUES (1)": true,
		"WITH due AS (SELECT 1 AS eur) TABLE due":             true,
	} {
		var r Rules
		if r.SetQuery(text, &plan.Values{}); r.Computes != want {
			t.Errorf("%s: Computes is %t", text, r.Computes)
		}
	}
}

func TestCutoverClause(t *testing.T) {
	const view = "CREATE OR REPLACE MATERIALIZED VIEW "
	for text, want := range map[string]string{
		`"a AS b" FROM HEIGHT h = 5 AS SELECT 1`:                  "FROM HEIGHT h = 5",
		"v FROM WINDOW d = '2027-01-01' FROM RETAINED AS TABLE t": "FROM WINDOW d = '2027-01-01'",
		`" FROM WINDOW " AS SELECT * FROM height WHERE a = 1`:     "",
	} {
		if got := cutoverClause(view + text); got != want {
			t.Errorf("%s has the clause %q", text, got)
		}
	}
}
