package optimize

import (
	"fmt"
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// conjuncts flattens AND, from left to right.
func conjuncts(e expr.Expr) (out []expr.Expr) {
	and, ok := e.(*expr.And)
	if !ok {
		return []expr.Expr{e}
	}
	for _, a := range and.Args {
		out = append(out, conjuncts(a)...)
	}
	return out
}

// function returns the name of a call without its argument types.
func function(c *expr.Call) string {
	name, _, _ := strings.Cut(string(c.Fn), "(")
	return name
}

// comparesWithConstant recognises a call with two arguments: a column and a constant, in any order.
func comparesWithConstant(e expr.Expr) (col expr.Column, op string, ok bool) {
	c, ok := e.(*expr.Call)
	if !ok || len(c.Args) != 2 {
		return col, "", false
	}
	for i, a := range c.Args {
		_, constant := c.Args[1-i].(expr.Const)
		if col, ok = a.(expr.Column); ok && constant {
			return col, function(c), true
		}
	}
	return col, "", false
}

// disjuncts flattens OR, from left to right.
func disjuncts(e expr.Expr) (out []expr.Expr) {
	or, ok := e.(*expr.Or)
	if !ok {
		return []expr.Expr{e}
	}
	for _, a := range or.Args {
		out = append(out, disjuncts(a)...)
	}
	return out
}

// allOf returns the conjunction of a list, or nil if it is empty.
func allOf(list []expr.Expr) expr.Expr {
	return nested(list, func(args []expr.Expr) expr.Expr { return &expr.And{Args: args} })
}

// anyOf returns the disjunction of a list, or nil if it is empty.
func anyOf(list []expr.Expr) expr.Expr {
	return nested(list, func(args []expr.Expr) expr.Expr { return &expr.Or{Args: args} })
}

// nested combines a list into nodes of at most fn.MaxArgs operands.
func nested(list []expr.Expr, combine func([]expr.Expr) expr.Expr) expr.Expr {
	switch {
	case len(list) == 0:
		return nil
	case len(list) == 1:
		return list[0]
	case len(list) <= fn.MaxArgs:
		return combine(list)
	}
	var parts []expr.Expr
	for part := range slices.Chunk(list, fn.MaxArgs) {
		parts = append(parts, nested(part, combine))
	}
	return nested(parts, combine)
}

// filtered applies conditions to a node.
func filtered(n plan.Node, conds []expr.Expr) plan.Node {
	if len(conds) == 0 {
		return n
	}
	return &plan.Filter{Input: n, Pred: allOf(conds)}
}

// equated returns the operands of an equality that can be the key of a join.
func equated(e expr.Expr) (a, b expr.Expr, ok bool) {
	c, ok := e.(*expr.Call)
	if !ok || function(c) != "eq" || len(c.Args) != 2 {
		return nil, nil, false
	}
	x, y := c.Args[0].Type(), c.Args[1].Type()
	ok = x.Kind == y.Kind && x.Elem == y.Elem && value.CheckComparable(x, y) == nil
	return c.Args[0], c.Args[1], ok
}

// equatedColumns is like equated, but only for two columns.
func equatedColumns(e expr.Expr) (a, b int, ok bool) {
	x, y, ok := equated(e)
	first, isColumn := x.(expr.Column)
	second, also := y.(expr.Column)
	return first.Index, second.Index, ok && isColumn && also
}

// compare returns the comparison op of two values of one kind.
func compare(op string, a, b expr.Expr) expr.Expr {
	shape := fn.ShapeOf(a.Type())
	id := (&fn.Form{Name: op}).ID([]fn.Shape{shape, shape})
	return &expr.Call{Fn: id, Args: []expr.Expr{a, b}, T: value.Of(value.Bool)}
}

// normalized returns conjuncts that are true for the same rows as pred. They fail for no other
// rows.
func (g *graph) normalized(pred expr.Expr) (out []expr.Expr) {
	g.meter.Times(24, func() { g.meter.PayExpr(pred) }) // also for the caller's passes
	for _, c := range conjuncts(expr.Rewrite(pred, compareAsDate)) {
		out = append(out, factored(c, g.pinned)...)
	}
	g.derived = g.derived || !slices.EqualFunc(out, conjuncts(pred), expr.Equal)
	return out
}

// compareAsDate removes the cast from a comparison of a date with a constant timestamp at midnight,
// such as date '1995-01-01' + interval '1 year'. The cast can overflow, which would pin the
// comparison to its place in the plan.
func compareAsDate(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if !ok || len(c.Args) != 2 || !isComparison(function(c)) {
		return e
	}
	cast, isCall := c.Args[0].(*expr.Call)
	con, isConst := c.Args[1].(expr.Const)
	if !isCall || !isConst || cast.Fn != fn.CastID(value.Date, value.Timestamp) ||
		con.D.Kind != value.Timestamp || con.D.I%value.MicrosPerDay != 0 {
		return e
	}
	day := expr.Const{D: value.NewDate(con.D.I / value.MicrosPerDay), T: value.Of(value.Date)}
	return compare(function(c), cast.Args[0], day)
}

func isComparison(op string) bool {
	return op == "eq" || op == "lt" || op == "le" || op == "gt" || op == "ge"
}

// factored moves the conjuncts that all branches of a disjunction share in front of it:
// (a AND b) OR (a AND c) becomes a, (b OR c). Pinned conjuncts stay where they are.
func factored(e expr.Expr, pinned func(expr.Expr) bool) []expr.Expr {
	or := disjuncts(e)
	if len(or) < 2 {
		return []expr.Expr{e}
	}
	branches, shared := make([][]expr.Expr, len(or)), map[string]int{}
	for i, b := range or {
		branches[i] = conjuncts(b)
		for _, c := range branches[i] {
			if id := identity(c); shared[id] == i && !pinned(c) {
				shared[id]++
			}
		}
	}
	common := func(c expr.Expr) bool { return shared[identity(c)] == len(or) }
	var out []expr.Expr
	for _, c := range branches[0] {
		if common(c) {
			out = append(out, c)
		}
	}
	if len(out) == 0 || pinned(e) {
		return append(out, e)
	}
	for i, b := range branches {
		if or[i] = allOf(slices.DeleteFunc(b, common)); or[i] == nil {
			return out // the shared conjuncts imply this branch
		}
	}
	return append(out, anyOf(or))
}

// identity returns a string that is the same for equal conditions, including a = b and b = a.
func identity(c expr.Expr) string {
	if a, b, ok := equatedColumns(c); ok {
		return fmt.Sprint("=", min(a, b), max(a, b))
	}
	return string(expr.AppendExpr(nil, c))
}

// implied returns a condition that follows from a disjunction and consists only of conjuncts that
// keep accepts: (a1 AND b1) OR (a2 AND b2) implies a1 OR a2. It returns nil if there is none.
func implied(e expr.Expr, keep func(expr.Expr) bool) expr.Expr {
	or := disjuncts(e)
	if len(or) < 2 {
		return nil
	}
	for i, branch := range or {
		var kept []expr.Expr
		for _, c := range conjuncts(branch) {
			if !keep(c) {
				c = implied(c, keep)
			}
			if c != nil {
				kept = append(kept, c)
			}
		}
		if or[i] = allOf(kept); or[i] == nil {
			return nil
		}
	}
	return anyOf(or)
}

// dependsOnOrderOnly reports whether a condition consists of comparisons of columns with constants,
// so that it has the same result for all values that are equal, such as 1.0 and 1.00.
func dependsOnOrderOnly(e expr.Expr) bool {
	switch e.(type) {
	case *expr.And, *expr.Or:
		return !slices.ContainsFunc(expr.Children(e), func(a expr.Expr) bool {
			return !dependsOnOrderOnly(a)
		})
	}
	_, op, ok := comparesWithConstant(e)
	return ok && (isComparison(op) || op == "any.eq")
}
