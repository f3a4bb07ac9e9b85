package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// StateInvalid is the SQLSTATE of definitions that contradict themselves.
const StateInvalid = "42P17"

// computed binds GENERATED ALWAYS AS ... STORED: an expression over the other columns, which gives
// the same for the same row at all times. All that are computed are marked so.
func (b *Binder) computed(n ast.Node, r *catalog.Relation, col int, sc *scope.Scope) error {
	c, at := &r.Columns[col], n.Location()
	if len(c.Default) > 0 {
		return b.Errorf(at, scope.StateSyntax,
			"both default and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	if b.Sequences().Free(r, col, at) != nil {
		return b.Errorf(at, scope.StateSyntax,
			"both identity and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	now, draws := b.Now, b.Draws
	b.Now, b.Draws = false, false
	s, err := b.Expr(n, &expression.Place{Scope: sc, Clause: "column generation expressions"})
	if err != nil {
		return err
	}
	if b.Now || b.Draws {
		return b.Errorf(at, StateInvalid, "generation expression is not immutable")
	}
	b.Now, b.Draws = now, draws
	e, err := b.Assign(s, c.Type)
	if err != nil {
		perr := b.AsError(err)
		if perr.SQLState == scope.StateMismatch && !s.Untyped() {
			perr.Message = "column \"" + c.Name + "\" is of type " + b.TypeText(c.Type) +
				" but generation expression is of type " + b.TypeText(s.Type())
			perr.Hint = "You will need to rewrite or cast the expression."
		}
		return perr
	}
	for _, i := range expr.Columns(e) {
		if r.Columns[i].Computed {
			e := b.Errorf(at, StateInvalid, "cannot use generated column %q in column generation expression",
				r.Columns[i].Name)
			e.Detail = "A generated column cannot reference another generated column."
			return e
		}
	}
	var fields []plan.Field
	for _, c := range r.Columns {
		fields = append(fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	if err := b.CheckExpr(e, plan.Types(fields)); err != nil {
		return b.At(at, err)
	}
	b.noteTemplate(scope.Template{Name: c.Name}, n, c.Type,
		&expression.Place{Scope: sc, Clause: "column generation expressions"})
	c.Default = expr.AppendExpr(nil, e)
	return nil
}

// ComputedBy are the columns that are computed from column i.
func ComputedBy(r *catalog.Relation, i int) (out []int) {
	for at, c := range r.Columns {
		if !c.Computed {
			continue
		}
		if slices.Contains(expr.Columns(ExpressionOf(c)), i) {
			out = append(out, at)
		}
	}
	return out
}

// ExpressionOf is what a column is computed by.
func ExpressionOf(c catalog.Column) expr.Expr {
	e, _, err := expr.DecodeExpr(c.Default)
	invariant.Check(err == nil, "the expression of column %q does not decode: %v", c.Name, err)
	return e
}
