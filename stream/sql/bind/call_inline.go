package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// userCall binds a call of a built-in function or, if none matches, inlines a user-defined one.
// Built-in functions take precedence, as pg_catalog does in PostgreSQL.
func (b *binder) userCall(
	at int, name string, args []scalar, c *exprContext,
) (scalar, error) {
	s, err := b.apply(at, name, args...)
	if err == nil {
		return s, nil
	}
	return b.orUserCall(err, at, name, args, c)
}

// orUserCall inlines a user-defined function if err says that no built-in one matches.
func (b *binder) orUserCall(
	err error, at int, name string, args []scalar, c *exprContext,
) (scalar, error) {
	if b.asError(err).SQLState != "42883" {
		return scalar{}, err
	}
	f, ferr := b.overload(at, b.candidates(b.catalog, "", name), args)
	if ferr != nil {
		return scalar{}, ferr
	}
	if f == nil {
		return scalar{}, err
	}
	return b.callUDF(at, "", name, f, args, c)
}

// overload resolves a call among user-defined functions. It prefers an exact match, in which an
// untyped literal counts as text. Otherwise the arguments must be coercible to exactly one
// candidate. It returns nil if there is none.
func (b *binder) overload(at int, list []*catalog.Function, args []scalar) (
	*catalog.Function, error,
) {
	b.Pay(len(list) * (1 + len(args)))
	list = forArguments(list, args)
	if !b.rules.Has(legacy.OverloadsResolvedByKind) && len(list) > 1 {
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
			same := a.typ().Kind == t.Kind && (a.typ().Elem == t.Elem || t.Elem == value.Null)
			if row := a.typ().RowID(); row != t.RowID() && t.RowID() != 0 { // only ROW(...) is converted
				same = false
				ok = ok && row == 0 && (a.untyped() || len(a.typ().RecordFields()) == len(t.RecordFields()))
			}
			ok = ok && (a.at != omitted || i >= f.Required())
			exact = exact && (a.at == omitted || same || a.untyped() && t.Kind == value.Text)
			ok = ok && (same || a.untyped() || library.ImplicitlyCastable(a.typ(), t) ||
				!b.rules.Has(legacy.JSONIsJSONB) && a.typ().IsJSON() && t.Kind == value.JSONB)
		}
		if exact && ok && !b.rules.Supports(feature.ParameterDefaults) {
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
		e := b.errorf(at, "42725", "function %s is not unique", fits.Name)
		e.Hint = "Could not choose a best candidate function. " +
			"You might need to add explicit type casts."
		return nil, e
	}
	return fits, nil
}

// inline substitutes the arguments into the body of a function. An argument that the body reads
// twice is evaluated twice, unless it is volatile. MaxRepeated limits the duplication.
func (b *binder) inline(
	at int, f *catalog.Function, args []scalar, c *exprContext,
) (scalar, error) {
	if d := b.function; d != nil && b.catalog.SameFunction(d) == f {
		return scalar{}, b.unsupported(at, "a function that calls itself is",
			"Use WITH RECURSIVE, or LANGUAGE plpgsql.")
	}
	if f.Interpreted() {
		return b.callWithoutBody(at, f, args, c)
	}
	args, err := b.withDefaults(at, f, args, len(f.Args), c)
	if err != nil {
		return scalar{}, err
	}
	body, err := b.withRole(b.applySettings(b.storedExpr(f.Body), f.SQL), "current_user", c.clause, at)
	if err == nil {
		body, err = b.withLateCalls(at, body, c)
	}
	if err != nil {
		return scalar{}, err
	}
	if err := b.checkCollation(f, args); err != nil {
		return scalar{}, err
	}
	if b.rules.Has(legacy.FunctionsIgnoreCollation) {
		b.legacyCollationNotice(f.Name, body, args)
	}
	b.callsUDF = true
	with := make([]expr.Expr, len(args))
	var nulls []expr.Expr
	binds := make([]func(expr.Expr) expr.Expr, len(args))
	b.avoidLets(body)
	strict := f.Strict && f.Module() == nil // the call of a module is strict itself
	for i, a := range args {
		if with[i], err = b.coerceImplicit(a, f.Args[i].Type); err != nil {
			return scalar{}, err
		}
		a, binds[i] = b.share(scalar{expr: with[i], at: a.at})
		if with[i] = a.expr; strict {
			isNull, err := b.apply(at, "is_null", scalar{expr: with[i], at: a.at})
			if err != nil {
				return scalar{}, err
			}
			nulls = append(nulls, isNull.expr)
		}
	}
	if err := b.countUses(at, body, with, strict); err != nil {
		return scalar{}, err
	}
	if err := b.checkStable(at, body, c); err != nil {
		return scalar{}, err
	}
	out := b.substitute(body, with)
	if len(nulls) > 0 {
		out = &expr.Case{
			Whens: []expr.Expr{anyOf(nulls)}, Thens: []expr.Expr{expr.Const{T: f.Result}},
			Else: out, T: f.Result,
		}
	}
	for _, bind := range slices.Backward(binds) {
		out = bind(out)
	}
	return b.withArgumentCollation(scalar{expr: out, at: at}, args), nil
}

// callWithoutBody is inline for an interpreted routine.
func (b *binder) callWithoutBody(
	at int, f *catalog.Function, args []scalar, c *exprContext,
) (scalar, error) {
	if b.needsComputation(f, c) {
		return b.inlineLate(at, f, args, c)
	}
	call, err := b.interpretedCall(at, f, args, noType, c)
	if err != nil {
		return scalar{}, err
	}
	return b.withArgumentCollation(scalar{expr: call, at: at}, args), nil
}

// countUses counts the inlined body and its duplicated arguments against the statement's limits.
func (b *binder) countUses(at int, body expr.Expr, with []expr.Expr, strict bool) error {
	uses := make([]int, len(with))
	walkWhile(body, func(e expr.Expr) bool {
		if col, ok := e.(expr.Column); ok {
			uses[col.Index]++
		}
		return true
	})
	if err := b.countRepeat(scalar{expr: body, at: at}); err != nil {
		return err
	}
	for i, n := range uses {
		if strict {
			n++
		}
		for range n - 1 {
			if err := b.countRepeat(scalar{expr: with[i], at: at}); err != nil {
				return err
			}
		}
	}
	return nil
}
