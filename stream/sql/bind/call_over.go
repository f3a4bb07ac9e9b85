package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/windows"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// overCall binds a call with an OVER clause.
func (b *binder) overCall(
	f *ast.FuncCall, name string, c *exprContext,
) (scalar, error) {
	at := f.Location()
	if e := regression(f, name); e != nil && !b.rules.Has(legacy.BuiltinsMissing) {
		return b.bindExpr(e, c.expanding())
	}
	rule := windows.ByName(name)
	switch {
	case rule == nil && !b.callsAggregate(f, name):
		return scalar{}, b.errorf(at, stateWrongObject,
			"OVER specified, but %s is not a window function nor an aggregate function", name)
	case c.windows == nil:
		return scalar{}, b.noWindowHere(at, c)
	}
	inner := &exprContext{
		scope: c.scope, clause: "OVER", aggregates: c.aggregates, inOver: true, seen: c.seen,
	}
	w, err := b.window(f.Over, c.windows, inner)
	if err != nil {
		return scalar{}, err
	}
	call := windowCall{name: name, frame: w.frame}
	if call.ignoreNulls, err = b.ignoresNulls(f, name); err != nil {
		return scalar{}, err
	}
	if rule != nil {
		err = b.windowFunction(&call, f, rule, inner)
	} else {
		err = b.overAggregate(&call, f, inner)
		if err == nil && library.AggregateNamed(name).Recurrence && len(w.order) == 0 {
			err = b.needsOrder(at, name)
		}
		if !b.rules.Has(legacy.WindowListsUnordered) && err == nil &&
			library.AggregateNamed(name).OrderSensitive {
			call.agg.order = w.order // the rows of a frame are in window order
		}
	}
	if err != nil {
		return scalar{}, err
	}
	b.keepDistinctUnlessCopied(c, &call.agg.arg, &call.agg.extra, &call.agg.filter)
	if len(call.args) > 0 {
		b.keepDistinctUnlessCopied(c, &call.args[0])
	}
	call.spec = c.windows.spec(w.windowSpec)
	return scalar{
		expr: ColumnAt(overBase+c.windows.add(call), call.typ), at: at,
	}, nil
}

// ignoresNulls reports whether a call has IGNORE NULLS. Only functions that return the value of one
// row allow it.
func (b *binder) ignoresNulls(f *ast.FuncCall, name string) (bool, error) {
	if !b.raw.Clauses.IgnoreNulls[f.Location()] {
		return false, nil
	}
	b.consume(f.Location())
	switch name {
	case "first_value", "last_value", "nth_value", "lag", "lead":
		return true, nil
	}
	return false, b.errorf(f.Location(), stateWrongObject,
		"function %s does not allow IGNORE NULLS", name)
}

// noWindowHere returns the error for a window function in a context that does not allow one.
func (b *binder) noWindowHere(at int, c *exprContext) error {
	switch {
	case c.inAggregate:
		return b.errorf(at, stateGrouping,
			"aggregate function calls cannot contain window function calls")
	case c.inOver && c.clause == "OVER":
		return b.errorf(at, stateWindowing, "window function calls cannot be nested")
	}
	return b.errorf(at, stateWindowing, "window functions are not allowed in %s",
		clauseName(c.clause))
}

// overAggregate binds an aggregate that is used as a window function.
func (b *binder) overAggregate(
	call *windowCall, f *ast.FuncCall, inner *exprContext,
) error {
	at := f.Location()
	switch {
	case f.AggWithinGroup || library.AggregateNamed(call.name).WithinGroup:
		return b.unsupported(at, "OVER for ordered-set aggregate "+call.name+" is",
			"Compute it with GROUP BY in a subquery, and join that.")
	case f.AggDistinct || call.name == library.ApproxCount:
		return b.errorf(at, stateUnsupported, "DISTINCT is not implemented for window functions")
	case HasItems(f.AggOrder):
		return b.errorf(at, stateUnsupported,
			"aggregate ORDER BY is not implemented for window functions")
	}
	var err error
	call.agg, err = b.aggregateCall(f, call.name, inner)
	call.function, call.typ = plan.OverAggregate, call.agg.typ
	return err
}

// windowFunction binds a window function that is not an aggregate.
func (b *binder) windowFunction(
	call *windowCall, f *ast.FuncCall, rule *windows.Function, inner *exprContext,
) error {
	at := f.Location()
	switch {
	case f.AggDistinct:
		return b.errorf(at, stateUnsupported, "DISTINCT is not implemented for window functions")
	case HasItems(f.AggOrder):
		return b.errorf(at, stateUnsupported,
			"aggregate ORDER BY is not implemented for window functions")
	case !parse.IsNil(f.AggFilter):
		return b.errorf(at, stateUnsupported,
			"FILTER is not implemented for non-aggregate window functions")
	}
	args, err := b.exprs(f.Args, inner)
	if err != nil {
		return err
	}
	if n := len(args); n < len(rule.Args)-rule.Optional || n > len(rule.Args) || f.AggStar {
		types := make([]value.Type, n)
		for i, a := range args {
			types[i] = a.typ()
		}
		if rule.ByRank && n > 0 {
			return b.errorf(at, stateWrongObject,
				"WITHIN GROUP is required for ordered-set aggregate %s", call.name)
		}
		return b.overloadError(f, library.NoFunction(call.name, types))
	}
	if !rule.Framed {
		call.frame = plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}}
	}
	call.function, call.typ = rule.ID, value.Of(rule.Result)
	if rule.ID == plan.OverNtile {
		return b.countArg(call, args[0])
	}
	if len(args) == 0 {
		return nil
	}
	return b.valueArgs(call, args, at)
}

// countArg appends an argument that is a number of rows or buckets. It must be an integer, and is
// cast to bigint.
func (b *binder) countArg(call *windowCall, s scalar) error {
	s, err := b.coerceUntyped(s, int4Type)
	if err != nil {
		return err
	}
	if s.typ().Kind != value.Int4 && s.typ().Kind != value.Int2 {
		no := library.NoFunction(call.name, []value.Type{s.typ()})
		e := b.errorf(s.at, no.SQLState, "%s", no.Msg)
		e.Detail = "The count must be of type integer."
		return e
	}
	e, err := b.castTo(s, Int8Type, true)
	call.args = append(call.args, e)
	return err
}

// valueArgs binds the arguments of lag, lead, first_value, last_value and nth_value.
func (b *binder) valueArgs(call *windowCall, args []scalar, at int) error {
	if len(args) < 3 {
		s, err := b.defaultToText(args[0])
		if err != nil {
			return err
		}
		call.args, call.typ = []expr.Expr{s.expr}, s.typ()
		if len(args) == 2 {
			if err := b.countArg(call, args[1]); err != nil {
				return err
			}
		}
		return b.normalizeLag(call, at)
	}
	es, t, err := b.unify([]scalar{args[0], args[2]}, at)
	if err != nil {
		return err
	}
	call.args, call.typ = []expr.Expr{es[0]}, t
	if err := b.countArg(call, args[1]); err != nil {
		return err
	}
	call.args = append(call.args, es[1])
	return b.normalizeLag(call, at)
}

// normalizeLag ensures that lag only looks backwards. A call with a negative or non-constant offset
// becomes lead with the negated offset.
func (b *binder) normalizeLag(call *windowCall, at int) error {
	if call.function != plan.OverLag || len(call.args) < 2 {
		return nil
	}
	if d, ok := b.constantOf(call.args[1]); ok && (d.IsNull() || d.I >= 0) {
		return nil
	}
	neg, err := b.apply(at, "-", scalar{expr: call.args[1], at: at})
	call.function, call.args[1] = plan.OverLead, neg.expr
	return err
}
