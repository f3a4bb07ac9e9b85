package bind_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/sql"
	"weir/stream/sql/bind"
)

// balancedUnion returns the UNION ALL of n copies of a query, nested so that it is not deep.
func balancedUnion(query string, n int) string {
	if n == 1 {
		return query
	}
	return "(" + balancedUnion(query, n/2) + ") UNION ALL (" + balancedUnion(query, n-n/2) + ")"
}

// bindMetered binds a query as a session does, and returns the error's text.
func bindMetered(t *testing.T, text string) string {
	_, err := sql.Query(text, newCatalog(t), sql.Options{})
	if err != nil {
		return err.Error()
	}
	return ""
}

func TestLimitsWherePlanningIsMetered(t *testing.T) {
	for query, limit := range map[string]int{
		"SELECT id FROM flights": bind.MaxMeteredFromItems,
		"SELECT (SELECT 1)":      bind.MaxMeteredSubqueries,
	} {
		if got := bindMetered(t, balancedUnion(query, limit)); got != "" {
			t.Errorf("%d times %s: %s", limit, query, got)
		}
		got := bindMetered(t, balancedUnion(query, limit+1))
		if !strings.Contains(got, fmt.Sprint("at most ", limit)) {
			t.Errorf("%d times %s: %q", limit+1, query, got)
		}
	}
}

// star returns a FROM and WHERE clause that joins flights with n other relations.
func star(n int) string {
	from, where := " FROM flights f", " WHERE f.delay > 0"
	for i := range n {
		from += fmt.Sprintf(", airports a%d", i)
		where += fmt.Sprintf(" AND a%d.code = f.origin AND a%[1]d.city <> 'x'", i)
	}
	return from + where
}

// TestQueriesShapedLikeTPCDSAreWithinTheLimits has the shapes of the benchmark's largest queries.
func TestQueriesShapedLikeTPCDSAreWithinTheLimits(t *testing.T) {
	channel := "SELECT f.origin, f.id, f.delay, a0.city, sum(f.delay) AS s" + star(2) +
		" AND f.id IN (SELECT id FROM items) GROUP BY 1, 2, 3, 4" +
		" HAVING sum(f.delay) > (SELECT a FROM average)"
	bucket := "CASE WHEN (SELECT count(*) FROM flights WHERE delay < 5) > 9 " +
		"THEN (SELECT avg(delay) FROM flights) ELSE (SELECT avg(id) FROM flights) END"
	counts := "SELECT * FROM airports"
	for i := range 8 {
		counts += fmt.Sprintf(", (SELECT count(*)%s) s%d", star(3), i)
	}
	each := func(op string) string {
		return strings.Repeat("SELECT f.id"+star(2)+" "+op+" ", 2) + "SELECT f.id" + star(2)
	}
	for name, text := range map[string]string{
		"q9": "SELECT " + strings.Repeat(bucket+", ", 5) + "1 FROM airports",
		"q14": "WITH items AS (SELECT f.id FROM flights f, (" + each("INTERSECT") + ") x " +
			"WHERE f.id = x.id), average AS (SELECT avg(id) AS a FROM (" + each("UNION ALL") + ") x) " +
			"SELECT origin, id, delay, city, sum(s) FROM (" + balancedUnion(channel, 3) + ") y " +
			"GROUP BY ROLLUP (origin, id, delay, city) ORDER BY 1, 2, 3, 4 LIMIT 100",
		"q64": "WITH sales AS (SELECT f.id, count(*) AS n" + star(19) + " GROUP BY 1) " +
			"SELECT * FROM sales a, sales b WHERE a.id = b.id AND a.n <= b.n ORDER BY 1",
		"q88": counts,
	} {
		if got := bindMetered(t, text); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestNestedNotInEndsAtTheMeteredLimits(t *testing.T) {
	text, depth := "SELECT code FROM airports", 0
	for ; bindMetered(t, text) == ""; depth++ {
		text = "SELECT code FROM airports WHERE city NOT IN (" + text + ")"
	}
	if got := bindMetered(t, text); depth <= 6 || !strings.Contains(got, "54001") {
		t.Errorf("%d levels: %s", depth, got)
	}
}
