package call

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// callOf calls a function of the catalog by a name: it inlines the body, or in a template leaves a
// placeholder.
func (b *Binder) callOf(
	at int, schema, name string, f *catalog.Function, args []scope.Scalar, c *expression.Place,
) (scope.Scalar, error) {
	b.NoteBinding(catalog.ClassFunction, schema, name, f.ID)
	if b.Placeholders == nil {
		return b.inline(at, f, args, c)
	}
	p := scope.Placeholder{Function: f.ID, Args: make([]expr.Expr, len(args))}
	for i, a := range args {
		var err error
		if p.Args[i], err = b.Implicit(a, f.Args[i].Type); err != nil {
			return scope.Scalar{}, err
		}
	}
	column := scope.ColumnAt(scope.FirstPlaceholder+len(*b.Placeholders), f.Result)
	*b.Placeholders = append(*b.Placeholders, p)
	return scope.Scalar{Expr: column, At: at}, nil
}

// Expand inlines the present bodies of the functions that a template calls.
func (b *Binder) Expand(t *scope.Template, c *expression.Place) (expr.Expr, error) {
	var results []expr.Expr
	fill := func(e expr.Expr) expr.Expr {
		b.AvoidLets(e)
		out := expr.Rewrite(e, func(e expr.Expr) expr.Expr {
			if col, ok := e.(expr.Column); ok && col.Index >= scope.FirstPlaceholder {
				return results[col.Index-scope.FirstPlaceholder]
			}
			return e
		})
		b.PayExpr(out)
		return out
	}
	for _, p := range t.Calls {
		f := b.Catalog.FunctionByID(p.Function)
		if f == nil {
			return nil, b.Errorf(0, "42883", "function %d no longer exists", p.Function)
		}
		args := make([]scope.Scalar, len(p.Args))
		for i, a := range p.Args {
			args[i].Expr = fill(a)
		}
		s, err := b.inline(0, f, args, c)
		if err != nil {
			return nil, err
		}
		results = append(results, s.Expr)
	}
	return fill(t.Root), nil
}
