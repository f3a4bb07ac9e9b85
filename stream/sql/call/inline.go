package call

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// UserCall binds a call of a built-in function or, if none matches, inlines a user-defined one.
// Built-in functions take precedence, as pg_catalog does in PostgreSQL.
func (b *Binder) UserCall(
	at int, name string, args []scope.Scalar, c *expression.Context,
) (scope.Scalar, error) {
	s, err := b.Apply(at, name, args...)
	if err == nil {
		return s, nil
	}
	return b.orUserCall(err, at, name, args, c)
}

// orUserCall inlines a user-defined function if err says that no built-in one matches.
func (b *Binder) orUserCall(
	err error, at int, name string, args []scope.Scalar, c *expression.Context,
) (scope.Scalar, error) {
	if b.AsError(err).SQLState != "42883" {
		return scope.Scalar{}, err
	}
	f, ferr := b.overload(at, b.Candidates(b.Catalog, "", name), args)
	if ferr != nil {
		return scope.Scalar{}, ferr
	}
	if f == nil {
		return scope.Scalar{}, err
	}
	return b.callUDF(at, "", name, f, args, c)
}

// overload resolves a call among user-defined functions. It prefers an exact match, in which an
// untyped literal counts as text. Otherwise the arguments must be coercible to exactly one
// candidate. It returns nil if there is none.
func (b *Binder) overload(at int, list []*catalog.Function, args []scope.Scalar) (
	*catalog.Function, error,
) {
	b.Pay(len(list) * (1 + len(args)))
	if b.Options.MoreFunctions && len(list) > 1 {
		list = b.closestTypes(list, args)
	}
	var fits *catalog.Function
	var exacts []*catalog.Function
	several := false
	for _, f := range list {
		if len(args) > len(f.Args) || len(args) < f.Required() {
			continue
		}
		exact, ok := true, true
		for i, a := range args {
			t := f.Args[i].Type
			same := a.Type().Kind == t.Kind && (a.Type().Elem == t.Elem || t.Elem == value.Null)
			ok = ok && (a.At != omitted || i >= f.Required())
			exact = exact && (a.At == omitted || same || a.Untyped() && t.Kind == value.Text)
			ok = ok && (same || a.Untyped() || library.ImplicitlyCastable(a.Type(), t) ||
				b.Options.ExactValues && a.Type().IsJSON() && t.Kind == value.JSONB)
		}
		if exact && ok && !b.Options.MoreFunctions {
			return f, nil
		}
		if exact && ok { // defaults can make several candidates exact
			exacts = append(exacts, f)
		}
		if ok {
			several = several || fits != nil
			fits = f
		}
	}
	if len(exacts) > 0 {
		fits = exacts[0]
		several = slices.ContainsFunc(exacts, func(f *catalog.Function) bool {
			return len(f.Args) != len(fits.Args) && f.Schema == fits.Schema
		})
	}
	if several {
		e := b.Errorf(at, "42725", "function %s is not unique", fits.Name)
		e.Hint = "Could not choose a best candidate function. " +
			"You might need to add explicit type casts."
		return nil, e
	}
	return fits, nil
}

// inline substitutes the arguments into the body of a function. An argument that the body reads
// twice is evaluated twice, unless it is volatile. scope.MaxRepeated limits the duplication.
func (b *Binder) inline(
	at int, f *catalog.Function, args []scope.Scalar, c *expression.Context,
) (scope.Scalar, error) {
	if d := b.Function; d != nil && b.Catalog.SameFunction(d) == f {
		return scope.Scalar{}, b.Unsupported(at, "a function that calls itself is", "")
	}
	args, err := b.withDefaults(at, f, args, len(f.Args), c)
	if err != nil {
		return scope.Scalar{}, err
	}
	body, err := b.WithRole(b.ApplySettings(b.StoredExpr(f.Body), f.SQL), "current_user", c.Clause, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.RejectCollation(f.Name, args); err != nil {
		return scope.Scalar{}, err
	}
	b.WarnOfCollation(f.Name, body, args)
	b.CallsUDF = true
	with := make([]expr.Expr, len(args))
	var nulls []expr.Expr
	binds := make([]func(expr.Expr) expr.Expr, len(args))
	b.AvoidLets(body)
	strict := f.Strict && f.Module() == nil // the call of a module is strict itself
	for i, a := range args {
		if with[i], err = b.CoerceImplicit(a, f.Args[i].Type); err != nil {
			return scope.Scalar{}, err
		}
		a, binds[i] = b.Share(scope.Scalar{Expr: with[i], At: a.At})
		if with[i] = a.Expr; strict {
			isNull, err := b.Apply(at, "is_null", scope.Scalar{Expr: with[i], At: a.At})
			if err != nil {
				return scope.Scalar{}, err
			}
			nulls = append(nulls, isNull.Expr)
		}
	}
	if err := b.countUses(at, body, with, strict); err != nil {
		return scope.Scalar{}, err
	}
	if err := b.checkStable(at, body, c); err != nil {
		return scope.Scalar{}, err
	}
	out := b.Substitute(body, with)
	if len(nulls) > 0 {
		out = &expr.Case{
			Whens: []expr.Expr{scope.AnyOf(nulls)}, Thens: []expr.Expr{expr.Const{T: f.Result}},
			Else: out, T: f.Result,
		}
	}
	for _, bind := range slices.Backward(binds) {
		out = bind(out)
	}
	return scope.Scalar{Expr: out, At: at}, nil
}

// countUses counts the inlined body and its duplicated arguments against the statement's limits.
func (b *Binder) countUses(at int, body expr.Expr, with []expr.Expr, strict bool) error {
	uses := make([]int, len(with))
	scope.WalkWhile(body, func(e expr.Expr) bool {
		if col, ok := e.(expr.Column); ok {
			uses[col.Index]++
		}
		return true
	})
	if err := b.CountRepeat(scope.Scalar{Expr: body, At: at}); err != nil {
		return err
	}
	for i, n := range uses {
		if strict {
			n++
		}
		for range n - 1 {
			if err := b.CountRepeat(scope.Scalar{Expr: with[i], At: at}); err != nil {
				return err
			}
		}
	}
	return nil
}
