package expression

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Aggregates collects the distinct aggregate calls and the GROUPING calls of a query block.
type Aggregates struct {
	Calls     []AggCall
	at        map[string]int // maps AggCall.id to an index in Calls
	Groupings []GroupingCall
	// Hypothetical holds the direct arguments of hypothetical-set aggregates.
	Hypothetical []scope.Scalar
}

// AggCall is an aggregate call whose arguments are still expressions rather than input columns.
type AggCall struct {
	Func     plan.AggFunc
	Name     string
	Arg      expr.Expr // nil for count(*)
	Extra    expr.Expr // the second argument, or nil
	Filter   expr.Expr // may be nil
	Order    []OrderExpr
	Distinct bool
	Direct   bool // Extra is a direct argument of WITHIN GROUP, constant within a group
	Type     value.Type
	At       int
	// VolatileFilter postpones Guard until ToPlan has made Filter a column, so that it is evaluated
	// once for each row.
	VolatileFilter bool
}

// OrderExpr is one ORDER BY item, as an expression.
type OrderExpr struct {
	Expr             expr.Expr
	Desc, NullsFirst bool
}

// id returns a key that is equal for equal calls.
func (a *AggCall) id() string {
	b := []byte{byte(a.Func), 0}
	if a.Distinct {
		b[1] = 1
	}
	for _, e := range []expr.Expr{a.Arg, a.Extra, a.Filter} {
		if b = append(b, 0); e != nil {
			b = expr.AppendExpr(append(b, 1), e)
		}
	}
	return string(appendOrder(b, a.Order))
}

// appendOrder appends a canonical encoding of an ORDER BY list to b.
func appendOrder(b []byte, order []OrderExpr) []byte {
	for _, o := range order {
		flags := byte(0)
		if o.Desc {
			flags |= 1
		}
		if o.NullsFirst {
			flags |= 2
		}
		b = expr.AppendExpr(append(b, 1, flags), o.Expr)
	}
	return append(b, 0)
}

// Each calls visit with a pointer to each expression of the call, which visit may replace.
func (a *AggCall) Each(visit func(*expr.Expr)) {
	for _, e := range []*expr.Expr{&a.Arg, &a.Extra, &a.Filter} {
		if *e != nil {
			visit(e)
		}
	}
	for i := range a.Order {
		visit(&a.Order[i].Expr)
	}
}

// Add adds a call unless an equal one exists, and returns its index.
func (a *Aggregates) Add(call AggCall) int {
	id := call.id()
	if i, ok := a.at[id]; ok {
		return i
	}
	if a.at == nil {
		a.at = map[string]int{}
	}
	a.at[id] = len(a.Calls)
	a.Calls = append(a.Calls, call)
	return len(a.Calls) - 1
}

// Guard wraps arguments that can fail in a CASE on the FILTER condition, so that rows that are
// filtered out cause no errors. Direct arguments are exempt, because they belong to the group
// rather than to its rows.
func (a *AggCall) Guard() {
	if a.Filter == nil || a.VolatileFilter {
		return
	}
	keep := a.Filter
	a.Each(func(e *expr.Expr) {
		if *e != a.Filter && !(a.Direct && *e == a.Extra) && expr.CanFail(*e) {
			*e = &expr.Case{
				Whens: []expr.Expr{keep}, Thens: []expr.Expr{*e}, T: (*e).Type(),
			}
		}
	})
}

// ToPlan converts the call to a plan.AggCall, and adds its arguments to pre.
func (a *AggCall) ToPlan(pre *scope.PreProject) plan.AggCall {
	if a.VolatileFilter {
		once := *a
		once.Filter, once.VolatileFilter = pre.Shared(a.Filter, "filter"), false
		once.Order = slices.Clone(a.Order)
		once.Guard()
		a = &once
	}
	call := plan.Call(a.Func, -1, a.Type)
	call.Distinct = a.Distinct
	if a.Arg != nil {
		call.Arg = pre.Column(a.Arg, "arg")
	}
	if a.Extra != nil {
		call.Extra = pre.Column(a.Extra, "extra")
	}
	if a.Filter != nil {
		call.Filter = pre.Column(a.Filter, "filter")
	}
	for _, o := range a.Order {
		call.OrderBy = append(call.OrderBy, plan.SortKey{
			Col: pre.Column(o.Expr, "order"), Desc: o.Desc, NullsFirst: o.NullsFirst,
		})
	}
	return call
}

// GroupingCall is a call GROUPING(a, b, ...), which returns a bit mask of the arguments that are
// not in the current grouping set.
type GroupingCall struct {
	Args []expr.Expr
	At   int
}

// Limits of GROUP BY.
const (
	MaxGroupingSets = 64 // after expanding ROLLUP and CUBE; exceeding it is 54001
	MaxGroupingArgs = 31 // arguments of GROUPING, one bit each; exceeding it is 54023
)
