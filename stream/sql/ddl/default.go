package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// defaultExpr binds and encodes the DEFAULT of a column, which must not refer to columns. A nil
// result means NULL.
func (b *Binder) defaultExpr(n ast.Node, c catalog.Column, noTime bool) ([]byte, error) {
	b.InDefault = true
	defer func() { b.InDefault = false }()
	listed := len(b.ListedEnums)
	s, err := b.Expr(n, &expression.Context{Scope: &scope.Scope{}, Clause: "DEFAULT", NoTime: noTime})
	if err != nil {
		if e := b.AsError(err); e.SQLState == scope.StateNoColumn {
			return nil, b.Unsupported(n.Location(), "a column reference in DEFAULT is", "")
		}
		return nil, err
	}
	e, err := b.CoerceAssign(s, c.Type)
	if err != nil {
		perr := b.AsError(err)
		if perr.SQLState == scope.StateMismatch && !s.Untyped() {
			perr.Message = "column \"" + c.Name + "\" is of type " + b.TypeText(c.Type) +
				" but default expression is of type " + b.TypeText(s.Type())
			perr.Hint = "You will need to rewrite or cast the expression."
		}
		return nil, perr
	}
	if err := b.CheckExpr(e, nil); err != nil {
		return nil, b.At(n.Location(), err)
	}
	b.noteTemplate(scope.Template{Name: c.Name, Root: b.uncast(s, e)}, n, c.Type,
		&expression.Context{Scope: &scope.Scope{}, Clause: "DEFAULT", NoTime: noTime})
	// A list of labels stays in the expression, where ALTER TYPE ... ADD VALUE looks for it.
	if d, ok := b.ConstantOf(e); ok && len(b.ListedEnums) == listed {
		if d.IsNull() {
			return nil, nil
		}
		e = expr.Const{D: d, T: c.Type}
	}
	return expr.AppendExpr(nil, e), nil
}

// DefaultOf returns the value of a column that a statement does not assign. For a generated column
// it is NULL, since the value is computed when the row is written.
func (b *Binder) DefaultOf(r *catalog.Relation, c catalog.Column) expr.Expr {
	stored, uses := b.StoredDefault(c), len(b.SettingUses)
	e := b.ApplySettings(stored, r.SQL)
	for i := uses; i < len(b.SettingUses); i++ {
		b.SettingUses[i].Column, b.SettingUses[i].Default = c.Name, stored
	}
	if expr.ReadsRole(e) {
		return expr.WithRole(e, b.Options.Role)
	}
	return e
}

// StoredDefault is like DefaultOf for an expression that will be stored again, so it keeps calls of
// current_user.
func (b *Binder) StoredDefault(c catalog.Column) expr.Expr {
	if len(c.Default) == 0 || c.Computed {
		return expr.Const{T: c.Type}
	}
	e := b.StoredExpr(c.Default)
	expr.Walk(e, func(x expr.Expr) bool {
		if call, ok := x.(*expr.Call); ok && call.Fn == times.NowFunc {
			b.UsesNow = true
		}
		return true
	})
	b.HasVolatile = b.HasVolatile || expr.Draws(e)
	return e
}
