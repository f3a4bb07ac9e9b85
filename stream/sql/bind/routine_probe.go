package bind

import (
	"regexp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
)

var functionProbe = regexp.MustCompile(
	`^SELECT (?:\* |1 )?FROM (?:pg_catalog\.)?pg_proc WHERE proname = '(\w+)'$`)

// laterFunctions came after PostgreSQL 15. The list must not change within a protocol version.
var laterFunctions = []string{
	"any_value", "array_sample", "array_shuffle", "random_normal", "uuid_extract_timestamp",
	"uuid_extract_version", "uuidv4", "uuidv7",
}

// probeFunction evaluates EXISTS (SELECT * FROM pg_proc WHERE proname = 'name') in a routine, which
// otherwise cannot read the catalogs. Applications test for a version of PostgreSQL with it. ok is
// false for other queries, and for names whose answer could depend on the release.
func (b *binder) probeFunction(e *ast.SubLink, c *exprContext) (exists, ok bool) {
	q, _ := e.Subselect.(*ast.SelectStmt)
	if b.routine == nil || c.scope.space == nil || e.SubLinkType != ast.EXISTS_SUBLINK || q == nil ||
		len(Items(q.FromClause)) != 1 {
		return false, false
	}
	if from, _ := q.FromClause.Items[0].(*ast.RangeVar); from == nil || from.RelName != "pg_proc" {
		return false, false
	}
	m := functionProbe.FindStringSubmatch(q.SqlString())
	if m == nil {
		return false, false
	}
	all := b.catalog.Functions("")
	b.Pay(len(all))
	exists = slices.ContainsFunc(all, func(f *catalog.Function) bool { return f.Name == m[1] })
	return exists, exists || slices.Contains(laterFunctions, m[1])
}
