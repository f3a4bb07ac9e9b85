package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// aggregate binds an aggregate call without an OVER clause.
func (b *Binder) aggregate(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	at := f.Location()
	if s, ok, err := b.outerAggregate(f, name, c); ok {
		return s, err
	}
	if err := b.aggregateAllowed(at, "aggregate functions are", c); err != nil {
		return scope.Scalar{}, err
	}
	if list := fractions(f, name); list != nil {
		return b.percentiles(f, name, list, c.Expanding())
	}
	call, err := b.aggregateCall(f, name, &expression.Context{
		Scope: c.Scope, Clause: "an aggregate", InAggregate: true, Seen: c.Seen,
	})
	if err != nil {
		return scope.Scalar{}, err
	}
	if len(b.Enclosing) > 0 && b.Options.ExactValues && hasSubLink(f) { // outerAggregate skips these
		if s, ok, err := b.bindInOwner(f, name, &call, c); ok {
			return s, err
		}
	}
	b.keepDistinct(c, &call.Filter)
	if len(call.Order) == 0 { // an ORDER BY expression may have to equal an argument
		b.keepDistinct(c, &call.Arg, &call.Extra)
	}
	s := scope.Scalar{Expr: scope.ColumnAt(scope.AggBase+c.Aggregates.Add(call), call.Type), At: at}
	if call.Func == aggregates.JSONAgg && b.JSONName(f) == "" { // see collectsAsJSON
		s.Expr, err = b.CastTo(s, value.Of(value.JSONB), true)
	}
	return s, err
}

// keepDistinct applies KeepDistinct, unless the arguments are copies that an expansion has made.
func (b *Binder) keepDistinct(c *expression.Context, args ...*expr.Expr) {
	if !c.InExpansion {
		b.KeepDistinct(c.Clause, args...)
	}
}

// aggregateAllowed rejects an aggregate or GROUPING call in a context that does not allow one.
func (b *Binder) aggregateAllowed(at int, what string, c *expression.Context) error {
	switch {
	case c.Aggregates != nil:
		return nil
	case c.InAggregate && c.Clause != "FILTER":
		return b.Errorf(at, scope.StateGrouping, "aggregate function calls cannot be nested")
	}
	return b.Errorf(at, scope.StateGrouping, "%s not allowed in %s", what, clauseName(c.Clause))
}

// clauseName returns the name that PostgreSQL's messages use for a clause.
func clauseName(clause string) string {
	if clause == "JOIN/ON" {
		return "JOIN conditions"
	}
	return clause
}

// aggregateCall binds the arguments, FILTER and ORDER BY of an aggregate call in the context inner.
func (b *Binder) aggregateCall(
	f *ast.FuncCall, name string, inner *expression.Context,
) (call expression.AggCall, err error) {
	call = expression.AggCall{Name: name, Distinct: f.AggDistinct, At: f.Location()}
	call.Distinct = call.Distinct || name == library.ApproxCount
	if err := b.CheckAggregateSyntax(f, name); err != nil {
		return call, err
	}
	if f, err = b.withoutNulls(f, name); err != nil {
		return call, err
	}
	if !parse.IsNil(f.AggFilter) {
		filter := *inner
		filter.Clause = "FILTER"
		if call.Filter, err = b.Condition(f.AggFilter, &filter); err != nil {
			return call, err
		}
		call.VolatileFilter = b.Options.RowOrder && expr.Draws(call.Filter)
	}
	if f.AggStar {
		call.Func, call.Type = plan.CountStar, scope.Int8Type
		return call, nil
	}
	if err := b.aggregateArgs(&call, f, inner); err != nil {
		return call, err
	}
	if call.Distinct {
		if err := b.checkDistinctOrder(&call, f); err != nil {
			return call, err
		}
	}
	call.Guard()
	return call, nil
}

// withoutNulls rewrites IGNORE NULLS on an aggregate call as a FILTER condition.
func (b *Binder) withoutNulls(f *ast.FuncCall, name string) (*ast.FuncCall, error) {
	ignore, err := b.ignoresNulls(f, name)
	if err != nil || !ignore || len(scope.Items(f.Args)) != 1 {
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

// CheckAggregateSyntax rejects VARIADIC and misuses of * in an aggregate call.
func (b *Binder) CheckAggregateSyntax(f *ast.FuncCall, name string) error {
	at := f.Location()
	switch {
	case f.FuncVariadic:
		return b.Unsupported(at, "VARIADIC is", "")
	case f.AggStar && name != "count":
		return b.Errorf(at, "42883", "function %s() does not exist", name)
	case !f.AggStar && name == "count" && !scope.HasItems(f.Args):
		return b.Errorf(at, scope.StateWrongObject,
			"count(*) must be used to call a parameterless aggregate function")
	}
	return nil
}

// aggregateArgs binds the arguments and ORDER BY of a call, and resolves the overload.
func (b *Binder) aggregateArgs(
	call *expression.AggCall, f *ast.FuncCall, inner *expression.Context,
) error {
	args, err := b.Exprs(f.Args, inner)
	if err != nil {
		return err
	}
	order, err := b.orderExprs(f.AggOrder, inner)
	if err != nil {
		return err
	}
	if def := aggregates.Forecast(call.Name); def != nil {
		call.Order = order
		return b.forecastArgs(call, f, def, args)
	}
	fn := scope.CalledName(f)
	if b.JSONName(f) == "" && (fn == "jsonb_agg" || fn == "jsonb_object_agg") &&
		!b.collectsAsJSON(f, args) {
		if args, err = b.jsonbArgs(f, args, order); err != nil {
			return err
		}
	}
	if f.AggWithinGroup {
		for _, o := range order {
			args = append(args, scope.Scalar{Expr: o.Expr, At: f.Location()})
		}
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	sig, verr := library.ResolveAggregate(call.Name, types)
	if verr != nil {
		return b.OverloadError(f, verr)
	}
	if err := b.checkWithinGroup(f, call.Name); err != nil {
		return err
	}
	if sig.Func == plan.ArrayAgg && types[0].Kind == value.Array && b.Options.Former {
		return b.OverloadError(f, value.Errorf(value.StateUnsupported,
			"arrays of more than one dimension are not supported"))
	}
	es := make([]expr.Expr, len(args))
	for i, a := range args {
		if es[i], err = b.CoerceImplicit(a, sig.Casts[i]); err != nil {
			return err
		}
	}
	call.Func, call.Type, call.Order = sig.Func, sig.Result, order
	if err := b.keepEnum(call, f, args, es); err != nil {
		return err
	}
	b.keepChar(call, args, es)
	call.Arg = es[0]
	if len(es) > 1 {
		call.Extra = es[1]
	}
	if f.AggWithinGroup { // the ordered value becomes Arg, and the fraction becomes Extra
		call.Order[0].Expr = es[len(es)-1]
		call.Arg, call.Extra, call.Direct = es[len(es)-1], nil, len(es) > 1
		if call.Direct {
			call.Extra = es[0]
		}
	}
	return b.exactAggregate(call, f, args)
}

// keepEnum restores the enum type of the argument of an aggregate that selects a value by order, so
// that order.ByRanks finds it.
func (b *Binder) keepEnum(
	call *expression.AggCall, f *ast.FuncCall, args []scope.Scalar, es []expr.Expr,
) error {
	last := len(args) - 1
	t := args[last].Type()
	switch {
	case !b.Options.EnumOrder || !plan.HasEnum(t):
	case f.AggWithinGroup && t.EnumNumber() == 0:
		return b.Unsupported(f.Location(), call.Name+" over arrays or rows with enums is", "")
	case f.AggWithinGroup || call.Func == plan.Min || call.Func == plan.Max:
		es[last], call.Type = args[last].Expr, t
	}
	return nil
}

// keepChar restores the char type of the argument of an aggregate that returns its input values.
func (b *Binder) keepChar(call *expression.AggCall, args []scope.Scalar, es []expr.Expr) {
	last := len(args) - 1
	t := args[last].Type()
	if !b.Options.ExactValues || !t.HasChar() || t.Kind == value.Record {
		return
	}
	switch call.Func {
	case plan.Min, plan.Max, plan.ArrayAgg, plan.Mode, plan.PercentileDisc:
		if t.Kind == value.Array {
			t = t.ElemType()
		}
		es[last], call.Type = args[last].Expr, scope.WithElement(call.Type, t)
	}
}

// checkWithinGroup checks that a call has WITHIN GROUP if and only if its function is an
// ordered-set aggregate.
func (b *Binder) checkWithinGroup(f *ast.FuncCall, name string) error {
	switch {
	case library.AggregateNamed(name).WithinGroup && !f.AggWithinGroup:
		return b.Errorf(f.Location(), scope.StateWrongObject,
			"WITHIN GROUP is required for ordered-set aggregate %s", name)
	case !library.AggregateNamed(name).WithinGroup && f.AggWithinGroup:
		return b.Errorf(f.Location(), scope.StateWrongObject,
			"%s is not an ordered-set aggregate, so it cannot have WITHIN GROUP", name)
	}
	return nil
}

// OverloadError converts a failure to resolve an overload to an error with a position and
// PostgreSQL's hint.
func (b *Binder) OverloadError(f *ast.FuncCall, err *value.Error) error {
	e := b.Errorf(f.Location(), err.SQLState, "%s", err.Msg)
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
func (b *Binder) orderExprs(
	list *ast.NodeList, c *expression.Context,
) ([]expression.OrderExpr, error) {
	var out []expression.OrderExpr
	for _, n := range scope.Items(list) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		s, err := b.Expr(by.Node, c)
		if err != nil {
			return nil, err
		}
		if s, err = b.DefaultToText(s); err != nil {
			return nil, err
		}
		var k plan.Sort
		if err := b.SortKey(&k, by, 0); err != nil {
			return nil, err
		}
		out = append(out, expression.OrderExpr{
			Expr: s.Expr, Desc: k.Keys[0].Desc, NullsFirst: k.Keys[0].NullsFirst,
		})
	}
	return out, nil
}

// checkDistinctOrder checks that a DISTINCT aggregate is ordered only by its arguments, since no
// other columns remain after duplicates are removed.
func (b *Binder) checkDistinctOrder(call *expression.AggCall, f *ast.FuncCall) error {
	for i, o := range call.Order {
		if call.Arg != nil && b.Equal(o.Expr, call.Arg) ||
			call.Extra != nil && b.Equal(o.Expr, call.Extra) {
			continue
		}
		return b.Errorf(f.AggOrder.Items[i].Location(), scope.StateBadReference,
			"in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list")
	}
	return nil
}

// Grouping binds GROUPING(a, b, ...).
func (b *Binder) Grouping(f *ast.GroupingFunc, c *expression.Context) (scope.Scalar, error) {
	at := f.Location()
	if err := b.aggregateAllowed(at, "grouping operations are", c); err != nil {
		return scope.Scalar{}, err
	}
	if len(scope.Items(f.Args)) > expression.MaxGroupingArgs {
		return scope.Scalar{}, b.Errorf(at, "54023", "GROUPING must have fewer than %d arguments",
			expression.MaxGroupingArgs+1)
	}
	call := expression.GroupingCall{At: at}
	args, err := b.Exprs(f.Args, &expression.Context{Scope: c.Scope, Clause: "GROUPING", Seen: c.Seen})
	if err != nil {
		return scope.Scalar{}, err
	}
	for _, a := range args {
		if a, err = b.DefaultToText(a); err != nil {
			return scope.Scalar{}, err
		}
		call.Args = append(call.Args, a.Expr)
	}
	c.Aggregates.Groupings = append(c.Aggregates.Groupings, call)
	return scope.Scalar{
		Expr: scope.ColumnAt(scope.GroupingBase+len(c.Aggregates.Groupings)-1, scope.Int4Type), At: at,
	}, nil
}
