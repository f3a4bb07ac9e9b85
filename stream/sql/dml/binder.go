package dml

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/ddl"
)

// Binder binds what writes rows. Columns that are left out have the defaults that define binds.
type Binder struct {
	*ddl.Binder
	override ast.OverridingKind // what INSERT says of identity columns
	// volatileRows is the record of the subquery that SET (a, b) = (SELECT ...) is being bound from.
	volatileRows map[*ast.SubLink]expr.Expr
}
