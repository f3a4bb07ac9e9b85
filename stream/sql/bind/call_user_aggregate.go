package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// A user-defined aggregate is an expression over built-in aggregates. A call adds those to its
// query block, so views retract rows from it as they do from any other aggregate.

// encodeAggregate returns the Body of an aggregate. In root, column i is the result of call i. In
// the calls, column i is argument i.
func encodeAggregate(root expr.Expr, calls []aggCall) []byte {
	add := func(b []byte, e expr.Expr) []byte {
		if e == nil {
			return canon.AppendString(b, "")
		}
		return canon.AppendString(b, expr.AppendExpr(nil, e))
	}
	b := canon.AppendUvarint(add(nil, root), uint64(len(calls)))
	for _, c := range calls {
		b = canon.AppendString(append(b, byte(c.function)), c.name)
		b = canon.AppendBool(canon.AppendBool(b, c.distinct), c.direct)
		for _, e := range []expr.Expr{expr.Const{T: c.typ}, c.arg, c.extra, c.filter} {
			b = add(b, e)
		}
		b = canon.AppendUvarint(b, uint64(len(c.order)))
		for _, o := range c.order {
			b = canon.AppendBool(canon.AppendBool(add(b, o.expr), o.desc), o.nullsFirst)
		}
	}
	return b
}

// decodeAggregate reverses encodeAggregate for one call of f.
func (b *binder) decodeAggregate(at int, f *catalog.Function, c *exprContext) (
	root expr.Expr, calls []aggCall, err error,
) {
	rd := canon.NewReader(f.Body)
	next := func() (e expr.Expr) {
		if code := rd.Bytes(); len(code) > 0 && err == nil {
			e, err = b.instantiateFunction(at, f, code, c)
		}
		return e
	}
	root = next()
	for range rd.Count() {
		call := aggCall{
			function: plan.AggFunc(rd.Byte()), name: rd.String(), distinct: rd.Bool(), direct: rd.Bool(),
			typ: b.storedExpr(rd.Bytes()).Type(), arg: next(), extra: next(), filter: next(), at: at,
		}
		for range rd.Count() {
			call.order = append(call.order,
				orderExpr{expr: next(), desc: rd.Bool(), nullsFirst: rd.Bool()})
		}
		calls = append(calls, call)
	}
	invariant.Check(rd.Close() == nil, "the body of aggregate %s does not decode", f.Name)
	return root, calls, err
}

// userAggregate binds a call of a user-defined aggregate, with or without OVER.
func (b *binder) userAggregate(f *ast.FuncCall, c *exprContext) (scalar, error) {
	at := f.Location()
	inner, err := b.userAggregateContext(f, c)
	if err != nil {
		return scalar{}, err
	}
	fn, args, err := b.resolveKind(f, catalog.AggregateFunction, inner)
	if err != nil {
		return scalar{}, err
	}
	filter, err := b.rowFilter(f, fn, args, inner)
	if err != nil {
		return scalar{}, err
	}
	root, calls, err := b.decodeAggregate(at, fn, c)
	if err != nil {
		return scalar{}, err
	}
	with, all := make([]expr.Expr, len(args)), aggCall{filter: filter}
	for i, a := range args {
		with[i], all.order = a.expr, append(all.order, orderExpr{expr: a.expr})
	}
	if f.Over == nil && len(b.enclosing) > 0 && b.ownerOf(&all, c.scope.space) >= 0 {
		return scalar{}, b.unsupported(at, "aggregate "+fn.Name+" of an outer query is",
			"Compute it in the outer query.")
	}
	var w *boundWindow
	if f.Over != nil {
		if w, err = b.window(f.Over, c.windows, inner); err != nil {
			return scalar{}, err
		}
	}
	results := make([]expr.Expr, len(calls))
	for i, call := range calls {
		if err := b.specialize(&call, with, filter); err != nil {
			return scalar{}, err
		}
		if f.Over == nil {
			results[i] = ColumnAt(aggBase+c.aggregates.add(call), call.typ)
		} else if results[i], err = b.overPart(f, call, w, c); err != nil {
			return scalar{}, err
		}
	}
	return scalar{expr: b.substitute(root, results), at: at}, nil
}

// userAggregateContext checks the place and the syntax of a call, and returns the context of its
// arguments.
func (b *binder) userAggregateContext(
	f *ast.FuncCall, c *exprContext,
) (*exprContext, error) {
	at, name := f.Location(), LastPart(f.Funcname)
	switch {
	case f.AggDistinct:
		return nil, b.unsupported(at, "DISTINCT in a user-defined aggregate is",
			"Remove the duplicates in a subquery, or write DISTINCT in the body of "+name+".")
	case f.AggWithinGroup || HasItems(f.AggOrder):
		return nil, b.unsupported(at, "ORDER BY in a user-defined aggregate is",
			"Pass the sort key as an argument, and write ORDER BY in the body of "+name+".")
	case f.FuncVariadic:
		return nil, b.unsupported(at, "VARIADIC is", "Pass the elements as separate arguments.")
	case c.match != nil:
		return nil, b.unsupported(at, "a user-defined aggregate in MATCH_RECOGNIZE is",
			"Use built-in aggregates in MEASURES, and combine their results outside.")
	case f.Over == nil:
		return &exprContext{
			scope: c.scope, clause: "an aggregate", inAggregate: true, seen: c.seen,
		}, b.aggregateAllowed(at, "aggregate functions are", c)
	case c.windows == nil:
		return nil, b.noWindowHere(at, c)
	}
	return &exprContext{
		scope: c.scope, clause: "OVER", aggregates: c.aggregates, inOver: true, seen: c.seen,
	}, nil
}

// rowFilter returns the condition for the rows that a call aggregates, or nil for all rows. A
// strict aggregate ignores rows with a NULL argument.
func (b *binder) rowFilter(
	f *ast.FuncCall, fn *catalog.Function, args []scalar, inner *exprContext,
) (filter expr.Expr, err error) {
	if !parse.IsNil(f.AggFilter) {
		c := *inner
		c.clause = "FILTER"
		if filter, err = b.bindCondition(f.AggFilter, &c); err != nil {
			return nil, err
		}
		if expr.Draws(filter) {
			return nil, b.unsupported(f.Location(), "a volatile FILTER of "+fn.Name+" is",
				"Compute it in a subquery in FROM.")
		}
	}
	if !fn.Strict || len(args) == 0 {
		return filter, nil
	}
	known, err := b.allKnown(args)
	return andThen(filter, known), err
}

// allKnown returns the condition that no argument is NULL.
func (b *binder) allKnown(args []scalar) (expr.Expr, error) {
	var known []expr.Expr
	for _, a := range args {
		s, err := b.apply(a.at, "is_not_null", a)
		if err != nil {
			return nil, err
		}
		known = append(known, s.expr)
	}
	return allOf(known), nil
}

// andThen returns the conjunction of two conditions, of which the second can fail only for rows
// that satisfy the first. Either may be nil.
func andThen(first, second expr.Expr) expr.Expr {
	switch {
	case first == nil:
		return second
	case second == nil:
		return first
	case expr.CanFail(second):
		return &expr.Case{Whens: []expr.Expr{first}, Thens: []expr.Expr{second}, T: boolType}
	}
	return allOf([]expr.Expr{first, second})
}

// specialize substitutes the arguments and the filter of a call into an aggregate of its body.
func (b *binder) specialize(call *aggCall, with []expr.Expr, filter expr.Expr) error {
	var err error
	call.each(func(e *expr.Expr) {
		if err == nil {
			err = b.countUses(call.at, *e, with, false)
		}
		if err == nil {
			*e = b.substitute(*e, with)
		}
	})
	if err != nil || filter == nil {
		return err
	}
	call.filter = andThen(filter, call.filter)
	call.guard()
	call.each(func(e *expr.Expr) {
		if err == nil {
			err = b.countRepeat(scalar{expr: *e, at: call.at})
		}
	})
	return err
}

// overPart adds one aggregate of the body as a window function, and returns its result.
func (b *binder) overPart(
	f *ast.FuncCall, agg aggCall, w *boundWindow, c *exprContext,
) (expr.Expr, error) {
	if agg.distinct || len(agg.order) > 0 {
		return nil, b.unsupported(f.Location(), "OVER for aggregate "+LastPart(f.Funcname)+" is",
			"Its body has DISTINCT, ORDER BY or WITHIN GROUP, which window functions cannot have.")
	}
	for _, e := range w.partition { // Spec encodes the window again
		b.PayExpr(e)
	}
	for _, o := range w.order {
		b.PayExpr(o.expr)
	}
	if library.AggregateNamed(agg.name).OrderSensitive {
		agg.order = w.order
	}
	return ColumnAt(overBase+c.windows.add(windowCall{
		function: plan.OverAggregate, name: agg.name, agg: agg, typ: agg.typ, frame: w.frame,
		spec: c.windows.spec(w.windowSpec),
	}), agg.typ), nil
}
