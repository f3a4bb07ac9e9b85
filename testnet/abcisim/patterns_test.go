package abcisim

import (
	"bytes"
	"testing"

	"weir/stream/plan"
	"weir/stream/sql"
)

const matchT = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES "

func withSeries(t *testing.T) *Script {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE t (k int, v int, ts timestamp);
		INSERT INTO t VALUES (7, 1, '2020-01-01'), (7, 2, '2020-01-02')`)
	return x
}

func TestNestedNavigationCanBeBoundTwice(t *testing.T) {
	x := withSeries(t)
	raws, err := sql.Parse(matchT + "PREV(LAST(a.v)) AS m PATTERN (a))")
	if err != nil {
		t.Fatal(err)
	}
	bind := func() []byte {
		st, err := sql.Bind(raws[0], x.Snapshot().Catalog, x.reading())
		if err != nil {
			t.Fatal(err)
		}
		return plan.EncodeAs(2, st.(*sql.Select).Plan)
	}
	if first := bind(); !bytes.Equal(first, bind()) {
		t.Error("the second plan differs from the first")
	}
}

func TestPatternKeepsColumnAliases(t *testing.T) {
	withSeries(t).expectRows(`WITH w (v, k, at) AS (TABLE t) SELECT v, k FROM w
		MATCH_RECOGNIZE (PARTITION BY v ORDER BY at ALL ROWS PER MATCH PATTERN (a)) ORDER BY at`,
		"7 | 1 7 | 2")
}

func TestPatternExpressions(t *testing.T) {
	x := withSeries(t)
	x.expectRows(matchT+`EXTRACT(day FROM ts) AS d, ARRAY[v, k] AS m PATTERN (a)
		DEFINE a AS v IS DISTINCT FROM PREV(v) AND v = ALL ('{2}'))`, "2 | {2,7}")
	for clauses, want := range map[string]string{
		"v AS m PATTERN (a) DEFINE a AS MATCH_NUMBER() = 1": "0A000",
		"CLASSIFIER(s) AS m PATTERN (a b) SUBSET s = (a)":   "0A000",
		"LAST(v) OVER () AS m PATTERN (a)":                  "42809",
		"t AS m PATTERN (a)":                                "42804",
		"v FROM t AS m PATTERN (a)":                         "42601",
	} {
		x.expect(x.Query(matchT+clauses+")"), want)
	}
}

func TestWithinDoesNotOverflow(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE TABLE t (ts timestamp); INSERT INTO t VALUES ('1960-01-01'), ('infinity')")
	x.MustExec("CREATE MATERIALIZED VIEW v AS " + matchT + "1 AS m PATTERN (a b) WITHIN '1 day')")
	x.expectRows("SELECT count(*) FROM v", "0")
}
