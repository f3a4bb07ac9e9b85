package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/sql/parse"
)

// commands returns the subcommands of an ALTER TABLE in the order in which they apply. PostgreSQL
// applies them in passes rather than as written, so ADD x, DROP x replaces a column.
func (b *binder) commands(s *ast.AlterTableStmt) (cmds []*ast.AlterTableCmd) {
	for _, n := range Items(s.Cmds) {
		if cmd, ok := n.(*ast.AlterTableCmd); ok {
			cmds = append(cmds, cmd)
		}
	}
	if !b.rules.Has(legacy.AlterAppliesAsWritten) {
		slices.SortStableFunc(cmds, func(x, y *ast.AlterTableCmd) int {
			return cmp.Compare(pass(x), pass(y))
		})
	}
	return cmds
}

// The passes of ALTER TABLE, in order.
const (
	passDrop = iota
	passType
	passAddColumn
	passNotNull
	passKey
	passOther
	passLast
)

func pass(cmd *ast.AlterTableCmd) int {
	switch cmd.Subtype {
	case ast.AT_DropColumn, ast.AT_DropConstraint, ast.AT_DropNotNull, ast.AT_DropIdentity,
		ast.AT_DropExpression:
		return passDrop
	case ast.AT_ColumnDefault:
		if parse.IsNil(cmd.Def) {
			return passDrop
		}
		return passOther
	case ast.AT_AlterColumnType:
		return passType
	case ast.AT_AddColumn:
		return passAddColumn
	case ast.AT_SetNotNull:
		return passNotNull
	case ast.AT_AddConstraint:
		if c, ok := cmd.Def.(*ast.Constraint); ok &&
			(c.Contype == ast.CONSTR_PRIMARY || c.Contype == ast.CONSTR_UNIQUE) {
			return passKey
		}
		return passOther
	case ast.AT_AddIdentity:
		return passOther
	}
	return passLast
}
