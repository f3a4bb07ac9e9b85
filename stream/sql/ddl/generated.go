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

// StateInvalid is the SQLSTATE invalid_object_definition.
const StateInvalid = "42P17"

// generatedColumn binds GENERATED ALWAYS AS ... STORED, an immutable expression over the other
// columns. All generated columns of r must already be marked as Computed.
func (b *Binder) generatedColumn(n ast.Node, r *catalog.Relation, col int, sc *scope.Scope) error {
	c, at := &r.Columns[col], n.Location()
	if len(c.Default) > 0 {
		return b.Errorf(at, scope.StateSyntax,
			"both default and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	if b.Sequences().CheckNoSequence(r, col, at) != nil {
		return b.Errorf(at, scope.StateSyntax,
			"both identity and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	now, hadVolatile := b.UsesNow, b.HasVolatile
	b.UsesNow, b.HasVolatile = false, false
	s, err := b.Expr(n, &expression.Context{Scope: sc, Clause: "column generation expressions"})
	if err != nil {
		return err
	}
	if b.UsesNow || b.HasVolatile {
		return b.Errorf(at, StateInvalid, "generation expression is not immutable")
	}
	b.UsesNow, b.HasVolatile = now, hadVolatile
	e, err := b.CoerceAssign(s, c.Type)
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
	b.noteTemplate(scope.Template{Name: c.Name, Root: b.uncast(s, e)}, n, c.Type,
		&expression.Context{Scope: sc, Clause: "column generation expressions"})
	c.Default = expr.AppendExpr(nil, e)
	return nil
}

// GeneratedFrom returns the indexes of the generated columns that depend on column i.
func GeneratedFrom(r *catalog.Relation, i int) (out []int) {
	for at, c := range r.Columns {
		if !c.Computed {
			continue
		}
		if slices.Contains(expr.Columns(GenerationExpr(c)), i) {
			out = append(out, at)
		}
	}
	return out
}

// GenerationExpr returns the expression of a generated column.
func GenerationExpr(c catalog.Column) expr.Expr {
	e, _, err := expr.DecodeExpr(c.Default)
	invariant.Check(err == nil, "the expression of column %q does not decode: %v", c.Name, err)
	return e
}
