package parse

import (
	"maps"
	"slices"
	"testing"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// clausesLocated reports whether each streaming clause has a node at its location. One that has
// none is ignored.
func clausesLocated(raw *Raw) bool {
	c := raw.Clauses
	wanted := slices.Concat(slices.Collect(maps.Keys(c.Joins)),
		slices.Collect(maps.Keys(c.IgnoreNulls)), slices.Collect(maps.Keys(c.Except)))
	Visit(raw.Tree, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.JoinExpr, *ast.FuncCall, *ast.ColumnRef:
			wanted = slices.DeleteFunc(wanted, func(at int) bool { return at == n.Location() })
		}
		return true
	})
	return len(wanted) == 0
}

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
		if err != nil || !clausesLocated(&raws[0]) {
			t.Errorf("%s: a clause is lost: %v", e, err)
		}
	}
}
