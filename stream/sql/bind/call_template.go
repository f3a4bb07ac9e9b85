package bind

import (
	"weir/stream/catalog"
	"weir/stream/expr"
)

// callUDF binds a call of the user-defined function f under the given name. It inlines the body or,
// while a template is being bound, returns a placeholder.
func (b *binder) callUDF(
	at int, schema, name string, f *catalog.Function, args []scalar, c *exprContext,
) (scalar, error) {
	if f.IsModel() {
		e := b.errorf(at, stateWrongObject, "%q is a model", name)
		e.Hint = "Call predict(" + name + ", ...)."
		return scalar{}, e
	}
	if f.Kind() != catalog.ScalarFunction {
		return scalar{}, b.wrongFunctionKind(at, f)
	}
	b.noteBinding(catalog.ClassFunction, schema, name, f.ID)
	f, args, err := b.packVariadic(f, args, c)
	if err != nil {
		return scalar{}, err
	}
	if b.placeholders == nil {
		return b.inline(at, f, args, c)
	}
	args, err = b.withDefaults(at, f, args, len(args), c) // Expand adds the trailing defaults
	if err != nil {
		return scalar{}, err
	}
	p := placeholder{function: f.ID, args: make([]expr.Expr, len(args))}
	for i, a := range args {
		if p.args[i], err = b.coerceImplicit(a, f.Args[i].Type); err != nil {
			return scalar{}, err
		}
	}
	column := ColumnAt(firstPlaceholder+len(*b.placeholders), f.Result)
	*b.placeholders = append(*b.placeholders, p)
	return scalar{expr: column, at: at}, nil
}

// expandTemplate inlines the current bodies of the functions that a template calls.
func (b *binder) expandTemplate(t *template, c *exprContext) (expr.Expr, error) {
	var results []expr.Expr
	fill := func(e expr.Expr) expr.Expr {
		b.avoidLets(e)
		out := expr.Rewrite(e, func(e expr.Expr) expr.Expr {
			if col, ok := e.(expr.Column); ok && col.Index >= firstPlaceholder {
				return results[col.Index-firstPlaceholder]
			}
			return e
		})
		b.PayExpr(out)
		return out
	}
	for _, p := range t.calls {
		f := b.catalog.FunctionByID(p.function)
		if f == nil {
			return nil, b.errorf(0, "42883", "function %d no longer exists", p.function)
		}
		args := make([]scalar, len(p.args))
		for i, a := range p.args {
			args[i].expr = fill(a)
		}
		s, err := b.inline(0, f, args, c)
		if err != nil {
			return nil, err
		}
		results = append(results, s.expr)
	}
	return fill(t.root), nil
}
