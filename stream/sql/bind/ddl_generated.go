package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// stateInvalid is the SQLSTATE invalid_object_definition.
const stateInvalid = "42P17"

// generatedColumn binds GENERATED ALWAYS AS ... STORED, an immutable expression over the other
// columns. All generated columns of r must already be marked as Computed.
func (b *binder) generatedColumn(n ast.Node, r *catalog.Relation, col int, sc *scope) error {
	c, at := &r.Columns[col], n.Location()
	if len(c.Default) > 0 {
		return b.errorf(at, stateSyntax,
			"both default and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	if b.checkNoSequence(r, col, at) != nil {
		return b.errorf(at, stateSyntax,
			"both identity and generation expression specified for column %q of table %q", c.Name, r.Name)
	}
	now, hadVolatile := b.usesNow, b.hasVolatile
	b.usesNow, b.hasVolatile = false, false
	s, err := b.bindExpr(n, &exprContext{scope: sc, clause: "column generation expressions"})
	if err != nil {
		return err
	}
	if b.usesNow || b.hasVolatile {
		return b.errorf(at, stateInvalid, "generation expression is not immutable")
	}
	b.usesNow, b.hasVolatile = now, hadVolatile
	e, err := b.coerceAssign(s, c.Type)
	if err != nil {
		perr := b.asError(err)
		if perr.SQLState == stateMismatch && !s.untyped() {
			perr.Message = "column \"" + c.Name + "\" is of type " + b.typeText(c.Type) +
				" but generation expression is of type " + b.typeText(s.typ())
			perr.Hint = "You will need to rewrite or cast the expression."
		}
		return perr
	}
	for _, i := range expr.Columns(e) {
		if r.Columns[i].Computed {
			e := b.errorf(at, stateInvalid, "cannot use generated column %q in column generation expression",
				r.Columns[i].Name)
			e.Detail = "A generated column cannot reference another generated column."
			return e
		}
	}
	var fields []plan.Field
	for _, c := range r.Columns {
		fields = append(fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	if err := b.checkExpr(e, plan.Types(fields)); err != nil {
		return b.positioned(at, err)
	}
	b.noteTemplate(template{name: c.Name, root: b.uncast(s, e)}, n, c.Type,
		&exprContext{scope: sc, clause: "column generation expressions"})
	c.Default = expr.AppendExpr(nil, e)
	return nil
}

// generatedFrom returns the indexes of the generated columns that depend on column i.
func generatedFrom(r *catalog.Relation, i int) (out []int) {
	for at, c := range r.Columns {
		if !c.Computed {
			continue
		}
		if slices.Contains(expr.Columns(generationExpr(c)), i) {
			out = append(out, at)
		}
	}
	return out
}

// generationExpr returns the expression of a generated column.
func generationExpr(c catalog.Column) expr.Expr {
	e, _, err := expr.DecodeExpr(c.Default)
	invariant.Check(err == nil, "the expression of column %q does not decode: %v", c.Name, err)
	return e
}
