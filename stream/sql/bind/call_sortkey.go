package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
)

// appendSortKey appends to s a key on column col, with the direction and NULL ordering of by.
func (b *binder) appendSortKey(s *plan.Sort, by *ast.SortBy, col int) error {
	if by.SortbyDir == ast.SORTBY_USING {
		return b.unsupported(by.Location(), "ORDER BY ... USING is",
			"Write ASC for USING <, and DESC for USING >.")
	}
	desc := by.SortbyDir == ast.SORTBY_DESC
	k := plan.SortKey{Col: col, Desc: desc, NullsFirst: desc}
	switch by.SortbyNulls {
	case ast.SORTBY_NULLS_FIRST:
		k.NullsFirst = true
	case ast.SORTBY_NULLS_LAST:
		k.NullsFirst = false
	}
	s.Keys = append(s.Keys, k)
	return nil
}
