package parse

import "testing"

func TestSpecialSyntaxDoesNotDisplaceLaterClauses(t *testing.T) {
	for _, e := range []string{
		"nullif(a, b)", "a AT TIME ZONE b", "pg_catalog.timezone(a, b)", "position(a IN b)",
		"trim(a FROM b)", "trim(a, b)", "substring(a FOR b)", "substring(a FROM 1 FOR b)",
		"(TABLE u)", "(SELECT a LIMIT ALL)", "(SELECT a OFFSET a LIMIT b)", "count(*)",
		"(SELECT a FETCH FIRST ROW ONLY)", "ARRAY[(SELECT FROM u JOIN v ON true)]",
		"a[lag(b) IGNORE NULLS OVER ()]", "f(n => lag(b) IGNORE NULLS OVER ())",
		"((SELECT * FROM u JOIN v ON true))[1]",
	} {
		raws, err := Parse("SELECT " + e + ", * EXCEPT (c), lag(c) IGNORE NULLS OVER () " +
			"FROM l ASOF JOIN r ON a = b AND c >= 1 * NULL")
		if err == nil {
			err = CheckClausesLocated(&raws[0])
		}
		if err != nil {
			t.Errorf("%s: %v", e, err)
		}
	}
}
