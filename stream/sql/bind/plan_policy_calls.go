package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
)

// A policy calls routines through catalog.PolicyRoutine, which lets them only read. A query thus
// stays on its node even if it applies a policy whose routine is volatile and has EXECUTE.

// volatileOnlyByRoutines reports whether a condition calls nothing volatile but users' routines.
// refs has its subqueries.
func (b *binder) volatileOnlyByRoutines(cond expr.Expr, refs []outerRef) bool {
	only := b.rules.Supports(feature.RoutinesInPolicies)
	check := func(list ...expr.Expr) {
		for _, e := range list {
			only = only && (e == nil || walkWhile(e, allowedInPolicy))
		}
	}
	check(cond)
	for _, o := range refs {
		if check(o.expr); o.sub != nil && only {
			check(o.sub.full)
			b.PayPlan(o.sub.node)
			plan.Walk(o.sub.node, func(n plan.Node) { check(n.Scalars()...) })
		}
	}
	return only
}

func allowedInPolicy(e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	if id := expr.RoutineOf(e); id != 0 {
		return id >= catalog.FirstUserID || id == catalog.PolicyRoutine
	}
	return !ok || c.Fn == volatile.Let || c.Fn == volatile.LetValue ||
		!expr.Draws(&expr.Call{Fn: c.Fn})
}

// checkPolicyCallees refuses a new policy that calls a routine with a statement that writes. Other
// writes, such as those of EXECUTE, fail when they are reached.
func (b *binder) checkPolicyCallees(names []catalog.Binding) error {
	for _, o := range names {
		if f := b.catalog.FunctionByID(o.ID); f != nil && f.Interpreted() {
			if r := b.routineOf(f); r.Writes && !r.Dynamic {
				return b.unsupported(0, "calling "+f.Name+", which writes or locks, in a policy is",
					"A policy can call functions that only read. Use a trigger to write.")
			}
		}
	}
	return nil
}

// withPolicyCalls redirects the calls of routines in the plan of a filter, and adds the volatile
// ones to f.volatile.
func (b *binder) withPolicyCalls(f *policyFilter, n plan.Node) plan.Node {
	redirect := func(e expr.Expr) expr.Expr {
		callee := b.catalog.FunctionByID(expr.RoutineOf(e))
		if callee == nil || callee.ID < catalog.FirstUserID {
			return e
		}
		if b.routineOf(callee).Volatility == "volatile" {
			f.volatile = append(f.volatile, callee.ID)
		}
		call := *e.(*expr.Call)
		call.Args = slices.Concat([]expr.Expr{
			number(catalog.PolicyRoutine), call.Args[1], number(int64(f.def.ID)), call.Args[0],
		}, call.Args[2:])
		return &call
	}
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if !slices.ContainsFunc(n.Scalars(), expr.CallsRoutine) {
			return n
		}
		list := slices.Clone(n.Scalars())
		for i, e := range list {
			list[i] = expr.Rewrite(e, redirect)
		}
		return n.WithScalars(list)
	})
}

// mayReadItsRelation reports whether a volatile routine of a filter may read the filtered relation.
// The answer must follow from definitions, since the calls that are made depend on hidden rows.
func (b *binder) mayReadItsRelation(f *policyFilter) bool {
	return b.reaches(f.volatile, nil, func(id uint32, r *catalog.Routine) bool {
		return id == f.def.ID || r != nil && (r.Dynamic || slices.Contains(r.Names, f.def.Name))
	})
}
