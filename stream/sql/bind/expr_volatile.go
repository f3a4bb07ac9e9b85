package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Plans and expressions are trees, so a subtree that is used twice is evaluated twice. This file
// prevents that for volatile functions such as random and nextval.

// volatile reports whether two evaluations of a plan may differ.
func (b *binder) volatile(n plan.Node) bool { return b.anyUncovered(n, expr.Draws) }

// changesSequence reports whether each evaluation of a plan calls nextval, setval or a routine.
func (b *binder) changesSequence(n plan.Node) bool {
	return b.anyUncovered(n, func(e expr.Expr) bool {
		return expr.ChangesSequence(e) || expr.CallsRoutine(e)
	})
}

// mayBeVolatile is a fast path that avoids the search for volatile calls in most statements. Any
// user-defined function may be volatile.
func (b *binder) mayBeVolatile() bool {
	return !b.rules.Has(legacy.VolatileEvaluatedTwice) && (b.hasVolatile || b.callsUDF)
}

// anyUncovered reports whether test holds for an expression in n that is not below a plan.Once.
func (b *binder) anyUncovered(n plan.Node, test func(expr.Expr) bool) bool {
	if !b.mayBeVolatile() {
		return false
	}
	b.PayPlan(n)
	var visit func(plan.Node) bool
	visit = func(n plan.Node) bool {
		_, covered := n.(*plan.Once)
		return !covered &&
			(slices.ContainsFunc(n.Scalars(), test) || slices.ContainsFunc(n.Children(), visit))
	}
	return visit(n)
}

// onceIfVolatile applies Once to a volatile plan, so that all its uses return the same rows.
func (b *binder) onceIfVolatile(n plan.Node) plan.Node {
	if !b.volatile(n) {
		return n
	}
	return b.once(n)
}

// once wraps a plan so that it is evaluated once per statement. A plan that is correlated, or that
// reads an enclosing recursion, is returned unchanged.
func (b *binder) once(n plan.Node) plan.Node {
	alone := plan.Closed(n)
	b.eachOuter(n, func(int) { alone = false })
	if !alone {
		return n
	}
	return &plan.Once{Input: n, Number: b.nextOnce()}
}

// nextOnce returns an unused number for a plan.Once node.
func (b *binder) nextOnce() int {
	b.onces++
	return b.onces
}

// share prepares an operand that an expression reads several times, as CASE x WHEN does, so that a
// volatile operand is evaluated once. The caller builds the expression from ref and then passes it
// through bind, which wraps it in a let expression.
func (b *binder) share(s scalar) (ref scalar, bind func(expr.Expr) expr.Expr) {
	if !b.mayBeVolatile() || !expr.Draws(s.expr) {
		return s, func(e expr.Expr) expr.Expr { return e }
	}
	b.lets++
	id := b.lets
	return scalar{expr: expr.LetValue(id, s.typ()), at: s.at, varchar: s.varchar},
		func(e expr.Expr) expr.Expr { return expr.NewLet(id, s.expr, e) }
}

// keepDistinct prevents equal volatile arguments of aggregates and window functions
// from being merged, as in corr(random(), random()). Calls in ORDER BY and DISTINCT ON are exempt,
// because they are meant to match those in the select list.
func (b *binder) keepDistinct(clause string, args ...*expr.Expr) {
	if !b.mayBeVolatile() || clause == "ORDER BY" || clause == "DISTINCT ON" {
		return
	}
	for _, e := range args {
		if *e == nil || !expr.Draws(*e) {
			continue
		}
		b.PayExpr(*e)
		if _, isNew := b.volatileArgs.add(*e); !isNew {
			ref, bind := b.share(scalar{expr: *e})
			*e = bind(ref.expr)
		}
	}
}

// avoidLets prevents Share from reusing the let IDs in a stored expression.
func (b *binder) avoidLets(e expr.Expr) { b.lets = max(b.lets, expr.MaxLetID(e)) }
