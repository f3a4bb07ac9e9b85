package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
)

// oidAsBigint replaces oid in the type of a column by bigint, which is what the system catalogs use
// for it. A user's type of that name takes precedence.
func (b *binder) oidAsBigint(t *ast.TypeName) *ast.TypeName {
	parts, _ := NameParts(t.Names)
	if !b.rules.Supports(feature.OIDColumns) ||
		!slices.Equal(parts, []string{"oid"}) && !slices.Equal(parts, []string{"pg_catalog", "oid"}) {
		return t
	}
	if _, err := b.typeName(t); err == nil {
		return t
	}
	b.notice("01000", `a column of type "oid" is treated as bigint: it also takes values below 0 and `+
		"above 4294967295", "Use bigint.")
	out := *t
	out.Names = ast.NewNodeList(ast.NewString("pg_catalog"), ast.NewString("int8"))
	return &out
}
