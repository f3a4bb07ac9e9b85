package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// Plans and expressions are trees, so a subtree that is used twice is evaluated twice. This file
// prevents that for volatile functions such as random and nextval.

// Volatile reports whether two evaluations of a plan may differ.
func (b *Binder) Volatile(n plan.Node) bool { return b.anyUncovered(n, expr.Draws) }

// ChangesSequence reports whether each evaluation of a plan calls nextval or setval.
func (b *Binder) ChangesSequence(n plan.Node) bool {
	return b.anyUncovered(n, expr.ChangesSequence)
}

// mayBeVolatile is a fast path that avoids the search for volatile calls in most statements. Any
// user-defined function may be volatile.
func (b *Binder) mayBeVolatile() bool { return b.Options.RowOrder && (b.HasVolatile || b.CallsUDF) }

// anyUncovered reports whether test holds for an expression in n that is not below a plan.Once.
func (b *Binder) anyUncovered(n plan.Node, test func(expr.Expr) bool) bool {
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

// OnceIfVolatile applies Once to a volatile plan, so that all its uses return the same rows.
func (b *Binder) OnceIfVolatile(n plan.Node) plan.Node {
	if !b.Volatile(n) {
		return n
	}
	return b.Once(n)
}

// Once wraps a plan so that it is evaluated once per statement. A plan that is correlated, or that
// reads an enclosing recursion, is returned unchanged.
func (b *Binder) Once(n plan.Node) plan.Node {
	alone := plan.Closed(n)
	b.EachOuter(n, func(int) { alone = false })
	if !alone {
		return n
	}
	return &plan.Once{Input: n, Number: b.NextOnce()}
}

// NextOnce returns an unused number for a plan.Once node.
func (b *Binder) NextOnce() int {
	b.onces++
	return b.onces
}

// Share prepares an operand that an expression reads several times, as CASE x WHEN does, so that a
// volatile operand is evaluated once. The caller builds the expression from ref and then passes it
// through bind, which wraps it in a let expression.
func (b *Binder) Share(s Scalar) (ref Scalar, bind func(expr.Expr) expr.Expr) {
	if !b.mayBeVolatile() || !expr.Draws(s.Expr) {
		return s, func(e expr.Expr) expr.Expr { return e }
	}
	b.lets++
	id := b.lets
	return Scalar{Expr: expr.LetValue(id, s.Type()), At: s.At, Varchar: s.Varchar},
		func(e expr.Expr) expr.Expr { return expr.NewLet(id, s.Expr, e) }
}

// KeepDistinct prevents equal volatile arguments of aggregates and window functions from being
// merged, as in corr(random(), random()). Calls in ORDER BY and DISTINCT ON are exempt, because
// they are meant to match those in the select list.
func (b *Binder) KeepDistinct(clause string, args ...*expr.Expr) {
	if !b.mayBeVolatile() || clause == "ORDER BY" || clause == "DISTINCT ON" {
		return
	}
	for _, e := range args {
		if *e == nil || !expr.Draws(*e) {
			continue
		}
		b.PayExpr(*e)
		if _, isNew := b.volatileArgs.Add(*e); !isNew {
			ref, bind := b.Share(Scalar{Expr: *e})
			*e = bind(ref.Expr)
		}
	}
}

// AvoidLets prevents Share from reusing the let IDs in a stored expression.
func (b *Binder) AvoidLets(e expr.Expr) { b.lets = max(b.lets, expr.MaxLetID(e)) }
