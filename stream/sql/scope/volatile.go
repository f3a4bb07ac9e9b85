package scope

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
)

// Plans and expressions are trees, so whatever is used twice is evaluated twice. This file protects
// volatile functions, such as random and nextval, from that.

// Volatile reports whether two evaluations of a plan may differ.
func (b *Binder) Volatile(n plan.Node) bool { return b.calls(n, expr.Draws) }

// ChangesSequence reports whether each evaluation of a plan calls nextval or setval.
func (b *Binder) ChangesSequence(n plan.Node) bool { return b.calls(n, expr.ChangesSequence) }

// mayBeVolatile saves the search in most statements. A function of the catalog may be volatile.
func (b *Binder) mayBeVolatile() bool { return b.Options.RowOrder && (b.Draws || b.Called) }

// calls looks for a volatile expression that no plan.Once covers.
func (b *Binder) calls(n plan.Node, test func(expr.Expr) bool) bool {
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

// Stable makes all uses of a plan give the same rows, if it is volatile and can stand alone.
func (b *Binder) Stable(n plan.Node) plan.Node {
	if !b.Volatile(n) {
		return n
	}
	return b.Once(n)
}

// Once has a plan evaluated once for the statement. A plan that reads the query around it, or a
// recursion, is returned as it is.
func (b *Binder) Once(n plan.Node) plan.Node {
	alone := plan.Closed(n)
	b.EachOuter(n, func(int) { alone = false })
	if !alone {
		return n
	}
	return &plan.Once{Input: n, Number: b.NextOnce()}
}

// NextOnce returns a number that no plan.Once of the statement has.
func (b *Binder) NextOnce() int {
	b.onces++
	return b.onces
}

// Shared prepares an operand that an expression reads several times, as CASE x WHEN does. The
// expression is built over ref, and then passed through bind.
func (b *Binder) Shared(s Scalar) (ref Scalar, bind func(expr.Expr) expr.Expr) {
	if !b.mayBeVolatile() || !expr.Draws(s.Expr) {
		return s, func(e expr.Expr) expr.Expr { return e }
	}
	b.lets++
	id := b.lets
	return Scalar{Expr: expr.LetValue(id, s.Type()), At: s.At},
		func(e expr.Expr) expr.Expr { return expr.NewLet(id, s.Expr, e) }
}

// Separate keeps volatile arguments of aggregates and window functions from being merged with equal
// ones, as in corr(random(), random()). A call in ORDER BY is meant to be that of the select list.
func (b *Binder) Separate(clause string, args ...*expr.Expr) {
	if !b.mayBeVolatile() || clause == "ORDER BY" || clause == "DISTINCT ON" {
		return
	}
	for _, e := range args {
		if *e == nil || !expr.Draws(*e) {
			continue
		}
		b.PayExpr(*e)
		if _, isNew := b.volatileArgs.Add(*e); !isNew {
			ref, bind := b.Shared(Scalar{Expr: *e})
			*e = bind(ref.Expr)
		}
	}
}

// AvoidLets keeps Shared from using the ids of a stored expression.
func (b *Binder) AvoidLets(e expr.Expr) { b.lets = max(b.lets, expr.MaxLetID(e)) }
