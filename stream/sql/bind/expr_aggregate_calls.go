package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// aggregateCalls collects the distinct aggregate calls and the GROUPING calls of a query block.
type aggregateCalls struct {
	calls     []aggCall
	at        map[string]int // maps AggCall.id to an index in Calls
	groupings []groupingCall
	// hypothetical holds the direct arguments of hypothetical-set aggregates.
	hypothetical []scalar
}

// aggCall is an aggregate call whose arguments are still expressions rather than input columns.
type aggCall struct {
	function plan.AggFunc
	name     string
	arg      expr.Expr // nil for count(*)
	extra    expr.Expr // the second argument, or nil
	filter   expr.Expr // may be nil
	order    []orderExpr
	distinct bool
	direct   bool // Extra is a direct argument of WITHIN GROUP, constant within a group
	typ      value.Type
	at       int
	// volatileFilter postpones Guard until toPlan has made Filter a column, so that it is evaluated
	// once for each row.
	volatileFilter bool
	wide           bool // see plan.AggCall
}

// orderExpr is one ORDER BY item, as an expression.
type orderExpr struct {
	expr             expr.Expr
	desc, nullsFirst bool
}

// id returns a key that is equal for equal calls.
func (a *aggCall) id() string {
	b := []byte{byte(a.function), 0}
	if a.distinct {
		b[1] = 1
	}
	for _, e := range []expr.Expr{a.arg, a.extra, a.filter} {
		if b = append(b, 0); e != nil {
			b = expr.AppendExpr(append(b, 1), e)
		}
	}
	return string(appendOrder(b, a.order))
}

// appendOrder appends a canonical encoding of an ORDER BY list to b.
func appendOrder(b []byte, order []orderExpr) []byte {
	for _, o := range order {
		flags := byte(0)
		if o.desc {
			flags |= 1
		}
		if o.nullsFirst {
			flags |= 2
		}
		b = expr.AppendExpr(append(b, 1, flags), o.expr)
	}
	return append(b, 0)
}

// each calls visit with a pointer to each expression of the call, which visit may replace.
func (a *aggCall) each(visit func(*expr.Expr)) {
	for _, e := range []*expr.Expr{&a.arg, &a.extra, &a.filter} {
		if *e != nil {
			visit(e)
		}
	}
	for i := range a.order {
		visit(&a.order[i].expr)
	}
}

// add adds a call unless an equal one exists, and returns its index.
func (a *aggregateCalls) add(call aggCall) int {
	id := call.id()
	if i, ok := a.at[id]; ok {
		return i
	}
	if a.at == nil {
		a.at = map[string]int{}
	}
	a.at[id] = len(a.calls)
	a.calls = append(a.calls, call)
	return len(a.calls) - 1
}

// guard wraps arguments that can fail in a CASE on the FILTER condition, so that rows that are
// filtered out cause no errors. Direct arguments are exempt, because they belong to the group
// rather than to its rows.
func (a *aggCall) guard() {
	if a.filter == nil || a.volatileFilter {
		return
	}
	keep := a.filter
	a.each(func(e *expr.Expr) {
		if *e != a.filter && !(a.direct && *e == a.extra) && expr.CanFail(*e) {
			*e = &expr.Case{
				Whens: []expr.Expr{keep}, Thens: []expr.Expr{*e}, T: (*e).Type(),
			}
		}
	})
}

// toPlan converts the call to a plan.AggCall, and adds its arguments to pre.
func (a *aggCall) toPlan(pre *preProject) plan.AggCall {
	if a.volatileFilter {
		once := *a
		once.filter, once.volatileFilter = pre.shared(a.filter, "filter"), false
		once.order = slices.Clone(a.order)
		once.guard()
		a = &once
	}
	call := plan.Call(a.function, -1, a.typ)
	call.Distinct, call.Wide = a.distinct, a.wide
	if a.arg != nil {
		call.Arg = pre.column(a.arg, "arg")
	}
	if a.extra != nil {
		call.Extra = pre.column(a.extra, "extra")
	}
	if a.filter != nil {
		call.Filter = pre.column(a.filter, "filter")
	}
	for _, o := range a.order {
		call.OrderBy = append(call.OrderBy, plan.SortKey{
			Col: pre.column(o.expr, "order"), Desc: o.desc, NullsFirst: o.nullsFirst,
		})
	}
	return call
}

// groupingCall is a call GROUPING(a, b, ...), which returns a bit mask of the arguments that are
// not in the current grouping set.
type groupingCall struct {
	args []expr.Expr
	at   int
}

// Limits of GROUP BY.
const (
	MaxGroupingSets = 64 // after expanding ROLLUP and CUBE; exceeding it is 54001
	MaxGroupingArgs = 31 // arguments of GROUPING, one bit each; exceeding it is 54023
)
