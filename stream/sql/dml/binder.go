package dml

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/ddl"
)

// Binder adds data-modifying statements to ddl.Binder, which provides the defaults of omitted
// columns.
type Binder struct {
	*ddl.Binder
	override ast.OverridingKind // the OVERRIDING clause of the current INSERT
	// volatileRows maps the volatile subquery of the SET (a, b) = (SELECT ...) being bound to its
	// result, as a record.
	volatileRows map[*ast.SubLink]expr.Expr
}
