package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// aggregate binds an aggregate call without an OVER clause.
func (b *binder) aggregate(
	f *ast.FuncCall, name string, c *exprContext,
) (scalar, error) {
	at := f.Location()
	if s, ok, err := b.outerAggregate(f, name, c); ok {
		return s, err
	}
	if err := b.aggregateAllowed(at, "aggregate functions are", c); err != nil {
		return scalar{}, err
	}
	if list := fractions(f, name); list != nil {
		return b.percentiles(f, name, list, c.expanding())
	}
	call, err := b.aggregateCall(f, name, &exprContext{
		scope: c.scope, clause: "an aggregate", inAggregate: true, seen: c.seen,
	})
	if err != nil {
		return scalar{}, err
	}
	// outerAggregate has skipped a call with a subquery.
	if len(b.enclosing) > 0 && !b.rules.Has(legacy.AggregateLevelIgnoresSubqueries) && hasSubLink(f) {
		if s, ok, err := b.bindInOwner(f, name, &call, c); ok {
			return s, err
		}
	}
	b.keepDistinctUnlessCopied(c, &call.filter)
	if len(call.order) == 0 { // an ORDER BY expression may have to equal an argument
		b.keepDistinctUnlessCopied(c, &call.arg, &call.extra)
	}
	s := scalar{expr: ColumnAt(aggBase+c.aggregates.add(call), call.typ), at: at}
	if call.function == aggregates.JSONAgg && b.jsonName(f) == "" { // see collectsAsJSON
		s.expr, err = b.castTo(s, value.Of(value.JSONB), true)
	}
	return s, err
}

// keepDistinctUnlessCopied applies keepDistinct, unless the arguments are copies that an expansion
// has made.
func (b *binder) keepDistinctUnlessCopied(c *exprContext, args ...*expr.Expr) {
	if !c.inExpansion {
		b.keepDistinct(c.clause, args...)
	}
}

// aggregateAllowed rejects an aggregate or GROUPING call in a context that does not allow one.
func (b *binder) aggregateAllowed(at int, what string, c *exprContext) error {
	switch {
	case c.aggregates != nil:
		return nil
	case c.inAggregate && c.clause != "FILTER":
		return b.errorf(at, stateGrouping, "aggregate function calls cannot be nested")
	}
	return b.errorf(at, stateGrouping, "%s not allowed in %s", what, clauseName(c.clause))
}

// clauseName returns the name that PostgreSQL's messages use for a clause.
func clauseName(clause string) string {
	if clause == "JOIN/ON" {
		return "JOIN conditions"
	}
	return clause
}

// aggregateCall binds the arguments, FILTER and ORDER BY of an aggregate call in the context inner.
func (b *binder) aggregateCall(
	f *ast.FuncCall, name string, inner *exprContext,
) (call aggCall, err error) {
	call = aggCall{name: name, distinct: f.AggDistinct, at: f.Location()}
	call.distinct = call.distinct || name == library.ApproxCount
	if err := b.checkAggregateSyntax(f, name); err != nil {
		return call, err
	}
	if f, err = b.withoutNulls(f, name); err != nil {
		return call, err
	}
	if !parse.IsNil(f.AggFilter) {
		filter := *inner
		filter.clause = "FILTER"
		if call.filter, err = b.bindCondition(f.AggFilter, &filter); err != nil {
			return call, err
		}
		call.volatileFilter = !b.rules.Has(legacy.VolatileEvaluatedTwice) && expr.Draws(call.filter)
	}
	if f.AggStar {
		call.function, call.typ = plan.CountStar, Int8Type
		return call, nil
	}
	if err := b.aggregateArgs(&call, f, inner); err != nil {
		return call, err
	}
	if call.distinct {
		if err := b.checkDistinctOrder(&call, f); err != nil {
			return call, err
		}
	}
	call.guard()
	return call, nil
}

// withoutNulls rewrites IGNORE NULLS on an aggregate call as a FILTER condition. As in Flink, it is
// the default of first_value and last_value without ORDER BY.
func (b *binder) withoutNulls(f *ast.FuncCall, name string) (*ast.FuncCall, error) {
	ignore, err := b.ignoresNulls(f, name)
	if (name == "first_value" || name == "last_value") && !HasItems(f.AggOrder) &&
		!b.raw.Clauses.RespectNulls[f.Location()] && !b.rules.Has(legacy.LastValueIsGreatest) {
		ignore = true
	}
	if err != nil || !ignore || len(Items(f.Args)) != 1 {
		return f, err
	}
	known := []ast.Node{isKnown(f.Args.Items[0], f.Location())}
	if !parse.IsNil(f.AggFilter) {
		known = append([]ast.Node{f.AggFilter}, known...)
	}
	out := *f
	out.AggFilter = ast.NewBoolExpr(ast.AND_EXPR, ast.NewNodeList(known...))
	return &out, nil
}

// checkAggregateSyntax rejects VARIADIC and misuses of * in an aggregate call.
func (b *binder) checkAggregateSyntax(f *ast.FuncCall, name string) error {
	at := f.Location()
	switch {
	case f.FuncVariadic:
		return b.unsupported(at, "VARIADIC is", "Pass the elements as separate arguments.")
	case f.AggStar && name != "count":
		return b.errorf(at, "42883", "function %s() does not exist", name)
	case !f.AggStar && name == "count" && !HasItems(f.Args):
		return b.errorf(at, stateWrongObject,
			"count(*) must be used to call a parameterless aggregate function")
	}
	return nil
}

// aggregateArgs binds the arguments and ORDER BY of a call, and resolves the overload.
func (b *binder) aggregateArgs(
	call *aggCall, f *ast.FuncCall, inner *exprContext,
) error {
	args, err := b.exprs(f.Args, inner)
	if err != nil {
		return err
	}
	order, err := b.orderExprs(f.AggOrder, inner)
	if err != nil {
		return err
	}
	if def := aggregates.Forecast(call.name); def != nil {
		call.order = order
		return b.forecastArgs(call, f, def, args)
	}
	fn := calledName(f)
	if b.jsonName(f) == "" && (fn == "jsonb_agg" || fn == "jsonb_object_agg") &&
		!b.collectsAsJSON(f, args) {
		if args, err = b.jsonbArgs(f, args, order); err != nil {
			return err
		}
	}
	if f.AggWithinGroup {
		for _, o := range order {
			args = append(args, scalar{expr: o.expr, at: f.Location()})
		}
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.typ()
	}
	sig, verr := b.resolveAggregate(call.name, types)
	if verr != nil {
		return b.overloadError(f, verr)
	}
	if err := b.checkWithinGroup(f, call.name); err != nil {
		return err
	}
	if sig.Func == plan.ArrayAgg && types[0].Kind == value.Array &&
		b.rules.Has(legacy.ArraysHaveOneDimension) {
		return b.overloadError(f, value.Errorf(value.StateUnsupported,
			"arrays of more than one dimension are not supported"))
	}
	es := make([]expr.Expr, len(args))
	for i, a := range args {
		if es[i], err = b.coerceImplicit(a, sig.Casts[i]); err != nil {
			return err
		}
	}
	call.function, call.typ, call.order = sig.Func, sig.Result, order
	if err := b.keepEnum(call, f, args, es); err != nil {
		return err
	}
	b.keepChar(call, args, es)
	call.arg = es[0]
	if len(es) > 1 {
		call.extra = es[1]
	}
	if f.AggWithinGroup { // the ordered value becomes Arg, and the fraction becomes Extra
		call.order[0].expr = es[len(es)-1]
		call.arg, call.extra, call.direct = es[len(es)-1], nil, len(es) > 1
		if call.direct {
			call.extra = es[0]
		}
	}
	return b.exactAggregate(call, f, args)
}

// keepEnum restores the enum type of the argument of an aggregate that selects a value by order, so
// that order.ByRanks finds it.
func (b *binder) keepEnum(
	call *aggCall, f *ast.FuncCall, args []scalar, es []expr.Expr,
) error {
	last := len(args) - 1
	t := args[last].typ()
	switch {
	case b.rules.Has(legacy.EnumsSortAsText) || !plan.HasEnum(t):
	case f.AggWithinGroup && t.EnumNumber() == 0:
		return b.unsupported(f.Location(), call.name+" over arrays or rows with enums is",
			"Aggregate the enum itself.")
	case f.AggWithinGroup || call.function == plan.Min || call.function == plan.Max:
		es[last], call.typ = args[last].expr, t
	}
	return nil
}

// keepChar restores the char type of the argument of an aggregate that returns its input values.
func (b *binder) keepChar(call *aggCall, args []scalar, es []expr.Expr) {
	last := len(args) - 1
	t := args[last].typ()
	if b.rules.Has(legacy.CharBecomesText) || !t.HasChar() || t.HoldsRows() {
		return
	}
	switch call.function {
	case plan.Min, plan.Max, plan.ArrayAgg, plan.Mode, plan.PercentileDisc:
		if t.Kind == value.Array {
			t = t.ElemType()
		}
		es[last], call.typ = args[last].expr, withElement(call.typ, t)
	}
}

// checkWithinGroup checks that a call has WITHIN GROUP if and only if its function is an
// ordered-set aggregate.
func (b *binder) checkWithinGroup(f *ast.FuncCall, name string) error {
	switch {
	case library.AggregateNamed(name).WithinGroup && !f.AggWithinGroup:
		return b.errorf(f.Location(), stateWrongObject,
			"WITHIN GROUP is required for ordered-set aggregate %s", name)
	case !library.AggregateNamed(name).WithinGroup && f.AggWithinGroup:
		return b.errorf(f.Location(), stateWrongObject,
			"%s is not an ordered-set aggregate, so it cannot have WITHIN GROUP", name)
	}
	return nil
}

// overloadError converts a failure to resolve an overload to an error with a position and
// PostgreSQL's hint.
func (b *binder) overloadError(f *ast.FuncCall, err *value.Error) error {
	e := b.errorf(f.Location(), err.SQLState, "%s", err.Msg)
	switch e.SQLState {
	case "42883":
		e.Hint = "No function matches the given name and argument types. " +
			"You might need to add explicit type casts."
	case "42725":
		e.Hint = "Could not choose a best candidate function. " +
			"You might need to add explicit type casts."
	}
	return e
}

// orderExprs binds an ORDER BY list in which all items are expressions, not output names or
// positions.
func (b *binder) orderExprs(
	list *ast.NodeList, c *exprContext,
) ([]orderExpr, error) {
	var out []orderExpr
	for _, n := range Items(list) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		s, err := b.bindExpr(by.Node, c)
		if err != nil {
			return nil, err
		}
		if s, err = b.defaultToText(s); err != nil {
			return nil, err
		}
		var k plan.Sort
		if err := b.appendSortKey(&k, by, 0); err != nil {
			return nil, err
		}
		out = append(out, orderExpr{
			expr: s.expr, desc: k.Keys[0].Desc, nullsFirst: k.Keys[0].NullsFirst,
		})
	}
	return out, nil
}

// checkDistinctOrder checks that a DISTINCT aggregate is ordered only by its arguments, since no
// other columns remain after duplicates are removed.
func (b *binder) checkDistinctOrder(call *aggCall, f *ast.FuncCall) error {
	for i, o := range call.order {
		if call.arg != nil && b.equal(o.expr, call.arg) ||
			call.extra != nil && b.equal(o.expr, call.extra) {
			continue
		}
		return b.errorf(f.AggOrder.Items[i].Location(), stateBadReference,
			"in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list")
	}
	return nil
}

// grouping binds GROUPING(a, b, ...).
func (b *binder) grouping(f *ast.GroupingFunc, c *exprContext) (scalar, error) {
	at := f.Location()
	if err := b.aggregateAllowed(at, "grouping operations are", c); err != nil {
		return scalar{}, err
	}
	if len(Items(f.Args)) > MaxGroupingArgs {
		return scalar{}, b.errorf(at, "54023", "GROUPING must have fewer than %d arguments",
			MaxGroupingArgs+1)
	}
	call := groupingCall{at: at}
	args, err := b.exprs(f.Args, &exprContext{scope: c.scope, clause: "GROUPING", seen: c.seen})
	if err != nil {
		return scalar{}, err
	}
	for _, a := range args {
		if a, err = b.defaultToText(a); err != nil {
			return scalar{}, err
		}
		call.args = append(call.args, a.expr)
	}
	c.aggregates.groupings = append(c.aggregates.groupings, call)
	return scalar{
		expr: ColumnAt(groupingBase+len(c.aggregates.groupings)-1, int4Type), at: at,
	}, nil
}

// resolveAggregate selects the overload of a built-in aggregate that the protocol version has.
func (b *binder) resolveAggregate(
	name string, args []value.Type,
) (library.AggregateCall, *value.Error) {
	call, err := library.ResolveAggregate(name, args)
	if err == nil && call.Result.Elem == value.Record && !b.rules.Supports(feature.UserTypes) {
		err = value.Errorf(value.StateUnsupported, "arrays of rows are not supported")
	}
	return call, err
}
