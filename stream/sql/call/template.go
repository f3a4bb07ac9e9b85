package call

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// callUDF binds a call of the user-defined function f under the given name. It inlines the body or,
// while a template is being bound, returns a placeholder.
func (b *Binder) callUDF(
	at int, schema, name string, f *catalog.Function, args []scope.Scalar, c *expression.Context,
) (scope.Scalar, error) {
	if f.IsModel() {
		e := b.Errorf(at, scope.StateWrongObject, "%q is a model", name)
		e.Hint = "Call predict(" + name + ", ...)."
		return scope.Scalar{}, e
	}
	if f.Kind() != catalog.ScalarFunction {
		return scope.Scalar{}, b.wrongKind(at, f)
	}
	b.NoteBinding(catalog.ClassFunction, schema, name, f.ID)
	if b.Placeholders == nil {
		return b.inline(at, f, args, c)
	}
	args, err := b.withDefaults(at, f, args, len(args), c) // Expand adds the trailing defaults
	if err != nil {
		return scope.Scalar{}, err
	}
	p := scope.Placeholder{Function: f.ID, Args: make([]expr.Expr, len(args))}
	for i, a := range args {
		if p.Args[i], err = b.CoerceImplicit(a, f.Args[i].Type); err != nil {
			return scope.Scalar{}, err
		}
	}
	column := scope.ColumnAt(scope.FirstPlaceholder+len(*b.Placeholders), f.Result)
	*b.Placeholders = append(*b.Placeholders, p)
	return scope.Scalar{Expr: column, At: at}, nil
}

// Expand inlines the current bodies of the functions that a template calls.
func (b *Binder) Expand(t *scope.Template, c *expression.Context) (expr.Expr, error) {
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
