package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/times"
)

// defaultExpr binds and encodes the DEFAULT of a column, which must not refer to columns. A nil
// result means NULL.
func (b *binder) defaultExpr(n ast.Node, c catalog.Column, noTime bool) ([]byte, error) {
	b.inDefault = true
	defer func() { b.inDefault = false }()
	listed := len(b.listedEnums)
	s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: "DEFAULT", noTime: noTime})
	if err != nil {
		if e := b.asError(err); e.SQLState == stateNoColumn {
			return nil, b.unsupported(n.Location(), "a column reference in DEFAULT is",
				"Use GENERATED ALWAYS AS (...) STORED, or a BEFORE INSERT trigger.")
		}
		return nil, err
	}
	e, err := b.coerceAssign(s, c.Type)
	if err != nil {
		perr := b.asError(err)
		if perr.SQLState == stateMismatch && !s.untyped() {
			perr.Message = "column \"" + c.Name + "\" is of type " + b.typeText(c.Type) +
				" but default expression is of type " + b.typeText(s.typ())
			perr.Hint = "You will need to rewrite or cast the expression."
		}
		return nil, perr
	}
	if err := b.checkExpr(e, nil); err != nil {
		return nil, b.positioned(n.Location(), err)
	}
	b.noteTemplate(template{name: c.Name, root: b.uncast(s, e)}, n, c.Type,
		&exprContext{scope: &scope{}, clause: "DEFAULT", noTime: noTime})
	// A list of labels stays in the expression, where ALTER TYPE ... ADD VALUE looks for it.
	if d, ok := b.constantOf(e); ok && len(b.listedEnums) == listed {
		if d.IsNull() && c.Domain == 0 { // NULL overrides the default of a domain
			return nil, nil
		}
		e = expr.Const{D: d, T: c.Type}
	}
	return expr.AppendExpr(nil, e), nil
}

// defaultOf returns the value of a column that a statement does not assign. For a generated column
// it is NULL, since the value is computed when the row is written.
func (b *binder) defaultOf(r *catalog.Relation, c catalog.Column) expr.Expr {
	stored, uses := b.storedDefault(c), len(b.info.SettingUses)
	e := b.applySettings(stored, r.SQL)
	for i := uses; i < len(b.info.SettingUses); i++ {
		b.info.SettingUses[i].Column = c.Name
	}
	if expr.ReadsRole(e) {
		return expr.WithRole(b.withCaller(e), b.opts.Role)
	}
	return e
}

// storedDefault is like defaultOf for an expression that will be stored again, so it keeps calls of
// current_user.
func (b *binder) storedDefault(c catalog.Column) expr.Expr {
	if len(c.Default) == 0 || c.Computed {
		return expr.Const{T: c.Type}
	}
	e := b.storedExpr(c.Default)
	expr.Walk(e, func(x expr.Expr) bool {
		if call, ok := x.(*expr.Call); ok && call.Fn == times.NowFunc {
			b.usesNow = true
		}
		return true
	})
	b.hasVolatile = b.hasVolatile || expr.Draws(e)
	return e
}
