package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
)

// probedName returns the name that the text of a query looks up in pg_proc, or "".
func probedName(text string) string {
	head, name, _ := strings.Cut(text, "pg_proc WHERE proname = '")
	name, rest, _ := strings.Cut(name, "'")
	if rest != "" || !slices.Contains([]string{"SELECT FROM ", "SELECT * FROM ", "SELECT 1 FROM "},
		strings.TrimSuffix(head, "pg_catalog.")) {
		return ""
	}
	return name
}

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
	name := probedName(q.SqlString())
	if name == "" {
		return false, false
	}
	all := b.catalog.Functions("")
	b.Pay(len(all))
	exists = slices.ContainsFunc(all, func(f *catalog.Function) bool { return f.Name == name })
	return exists, exists || slices.Contains(laterFunctions, name)
}
