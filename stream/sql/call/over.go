package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/windows"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// overCall binds a call with an OVER clause.
func (b *Binder) overCall(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	at := f.Location()
	if e := regression(f, name); e != nil && !b.Options.Former {
		return b.Expr(e, c.Expanding())
	}
	rule := windows.ByName(name)
	switch {
	case rule == nil && !b.callsAggregate(f, name):
		return scope.Scalar{}, b.Errorf(at, scope.StateWrongObject,
			"OVER specified, but %s is not a window function nor an aggregate function", name)
	case c.Windows == nil:
		return scope.Scalar{}, b.noWindowHere(at, c)
	}
	inner := &expression.Context{
		Scope: c.Scope, Clause: "OVER", Aggregates: c.Aggregates, InOver: true, Seen: c.Seen,
	}
	w, err := b.Window(f.Over, c.Windows, inner)
	if err != nil {
		return scope.Scalar{}, err
	}
	call := expression.WindowCall{Name: name, Frame: w.Frame}
	if call.IgnoreNulls, err = b.ignoresNulls(f, name); err != nil {
		return scope.Scalar{}, err
	}
	if rule != nil {
		err = b.windowFunction(&call, f, rule, inner)
	} else {
		err = b.overAggregate(&call, f, inner)
		if err == nil && library.AggregateNamed(name).Recurrence && len(w.Order) == 0 {
			err = b.needsOrder(at, name)
		}
		if !b.Options.Former && err == nil && library.AggregateNamed(name).OrderSensitive {
			call.Agg.Order = w.Order // the rows of a frame are in window order
		}
	}
	if err != nil {
		return scope.Scalar{}, err
	}
	b.keepDistinct(c, &call.Agg.Arg, &call.Agg.Extra, &call.Agg.Filter)
	if len(call.Args) > 0 {
		b.keepDistinct(c, &call.Args[0])
	}
	call.Spec = c.Windows.Spec(w.WindowSpec)
	return scope.Scalar{
		Expr: scope.ColumnAt(scope.OverBase+c.Windows.Add(call), call.Type), At: at,
	}, nil
}

// ignoresNulls reports whether a call has IGNORE NULLS. Only functions that return the value of one
// row allow it.
func (b *Binder) ignoresNulls(f *ast.FuncCall, name string) (bool, error) {
	if !b.Raw.Clauses.IgnoreNulls[f.Location()] {
		return false, nil
	}
	b.Consume(f.Location())
	switch name {
	case "first_value", "last_value", "nth_value", "lag", "lead":
		return true, nil
	}
	return false, b.Errorf(f.Location(), scope.StateWrongObject,
		"function %s does not allow IGNORE NULLS", name)
}

// noWindowHere returns the error for a window function in a context that does not allow one.
func (b *Binder) noWindowHere(at int, c *expression.Context) error {
	switch {
	case c.InAggregate:
		return b.Errorf(at, scope.StateGrouping,
			"aggregate function calls cannot contain window function calls")
	case c.InOver && c.Clause == "OVER":
		return b.Errorf(at, scope.StateWindowing, "window function calls cannot be nested")
	}
	return b.Errorf(at, scope.StateWindowing, "window functions are not allowed in %s",
		clauseName(c.Clause))
}

// overAggregate binds an aggregate that is used as a window function.
func (b *Binder) overAggregate(
	call *expression.WindowCall, f *ast.FuncCall, inner *expression.Context,
) error {
	at := f.Location()
	switch {
	case f.AggWithinGroup || library.AggregateNamed(call.Name).WithinGroup:
		return b.Unsupported(at, "OVER for ordered-set aggregate "+call.Name+" is", "")
	case f.AggDistinct || call.Name == library.ApproxCount:
		return b.Errorf(at, scope.StateUnsupported, "DISTINCT is not implemented for window functions")
	case scope.HasItems(f.AggOrder):
		return b.Errorf(at, scope.StateUnsupported,
			"aggregate ORDER BY is not implemented for window functions")
	}
	var err error
	call.Agg, err = b.aggregateCall(f, call.Name, inner)
	call.Func, call.Type = plan.OverAggregate, call.Agg.Type
	return err
}

// windowFunction binds a window function that is not an aggregate.
func (b *Binder) windowFunction(
	call *expression.WindowCall, f *ast.FuncCall, rule *windows.Function, inner *expression.Context,
) error {
	at := f.Location()
	switch {
	case f.AggDistinct:
		return b.Errorf(at, scope.StateUnsupported, "DISTINCT is not implemented for window functions")
	case scope.HasItems(f.AggOrder):
		return b.Errorf(at, scope.StateUnsupported,
			"aggregate ORDER BY is not implemented for window functions")
	case !parse.IsNil(f.AggFilter):
		return b.Errorf(at, scope.StateUnsupported,
			"FILTER is not implemented for non-aggregate window functions")
	}
	args, err := b.Exprs(f.Args, inner)
	if err != nil {
		return err
	}
	if n := len(args); n < len(rule.Args)-rule.Optional || n > len(rule.Args) || f.AggStar {
		types := make([]value.Type, n)
		for i, a := range args {
			types[i] = a.Type()
		}
		if rule.ByRank && n > 0 {
			return b.Errorf(at, scope.StateWrongObject,
				"WITHIN GROUP is required for ordered-set aggregate %s", call.Name)
		}
		return b.OverloadError(f, library.NoFunction(call.Name, types))
	}
	if !rule.Framed {
		call.Frame = plan.Frame{End: plan.Bound{Kind: plan.CurrentRow}}
	}
	call.Func, call.Type = rule.ID, value.Of(rule.Result)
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
func (b *Binder) countArg(call *expression.WindowCall, s scope.Scalar) error {
	s, err := b.CoerceUntyped(s, scope.Int4Type)
	if err != nil {
		return err
	}
	if s.Type().Kind != value.Int4 && s.Type().Kind != value.Int2 {
		no := library.NoFunction(call.Name, []value.Type{s.Type()})
		e := b.Errorf(s.At, no.SQLState, "%s", no.Msg)
		e.Detail = "The count must be of type integer."
		return e
	}
	e, err := b.CastTo(s, scope.Int8Type, true)
	call.Args = append(call.Args, e)
	return err
}

// valueArgs binds the arguments of lag, lead, first_value, last_value and nth_value.
func (b *Binder) valueArgs(call *expression.WindowCall, args []scope.Scalar, at int) error {
	if len(args) < 3 {
		s, err := b.DefaultToText(args[0])
		if err != nil {
			return err
		}
		call.Args, call.Type = []expr.Expr{s.Expr}, s.Type()
		if len(args) == 2 {
			if err := b.countArg(call, args[1]); err != nil {
				return err
			}
		}
		return b.normalizeLag(call, at)
	}
	es, t, err := b.Unify([]scope.Scalar{args[0], args[2]}, at)
	if err != nil {
		return err
	}
	call.Args, call.Type = []expr.Expr{es[0]}, t
	if err := b.countArg(call, args[1]); err != nil {
		return err
	}
	call.Args = append(call.Args, es[1])
	return b.normalizeLag(call, at)
}

// normalizeLag ensures that lag only looks backwards. A call with a negative or non-constant offset
// becomes lead with the negated offset.
func (b *Binder) normalizeLag(call *expression.WindowCall, at int) error {
	if call.Func != plan.OverLag || len(call.Args) < 2 {
		return nil
	}
	if d, ok := b.ConstantOf(call.Args[1]); ok && (d.IsNull() || d.I >= 0) {
		return nil
	}
	neg, err := b.Apply(at, "-", scope.Scalar{Expr: call.Args[1], At: at})
	call.Func, call.Args[1] = plan.OverLead, neg.Expr
	return err
}
