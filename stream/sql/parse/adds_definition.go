package parse

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// AddsDefinition reports whether the statement creates a relation, or adds a column or a constraint
// to one.
func (r *Raw) AddsDefinition() bool {
	switch s := r.Tree.(type) {
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.ViewStmt:
		return true
	case *ast.AlterTableStmt:
		return s.Cmds != nil && slices.ContainsFunc(s.Cmds.Items, func(n ast.Node) bool {
			cmd, ok := n.(*ast.AlterTableCmd)
			return ok && (cmd.Subtype == ast.AT_AddColumn || cmd.Subtype == ast.AT_AddConstraint)
		})
	}
	return false
}
