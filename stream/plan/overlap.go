package plan

import (
	"slices"
	"strings"

	"weir/stream/expr"
)

// Overlap is what the residual condition of a join implies about ranges: it is false for a pair
// unless two operands, one from each side, have a point in common. Executors may therefore skip the
// other pairs, and still yield the rows and errors of testing all of them.
type Overlap struct{ Left, Right OverlapOperand }

// OverlapOperand is a range, a multirange or an element. A row for which it fails must be tested
// with every row of the other side.
type OverlapOperand struct {
	Expr expr.Expr // over the columns of its own side
	// The same holds for a NULL if Null is set, and for an empty range if Empty is.
	Null, Empty bool
}

// Overlap returns what the first suitable conjunct of the residual condition implies, or nil. No
// conjunct before it may be able to fail. A join that has a band uses that instead.
func (n *Join) Overlap() *Overlap {
	if n.Residual == nil || n.Band != nil {
		return nil
	}
	conds := Conjuncts(n.Residual)
	if !slices.ContainsFunc(conds, takesRange) {
		return nil
	}
	width := Width(n.Left)
	for i, c := range conds {
		x, y, ok := overlapOperands(c)
		between := false
		if !ok && !expr.CanFail(c) {
			x.Expr, y.Expr, between = betweenBounds(c, conds[:i])
		}
		if ok || between {
			// AND goes on after NULL, so that such a pair can still raise an error.
			fails := slices.ContainsFunc(conds[i+1:], expr.CanFail)
			x.Null, y.Null, y.Empty = fails, fails, y.Empty || between && fails
			if o := OnSides(x, y, width); o != nil {
				return o
			}
		}
		if expr.CanFail(c) {
			break
		}
	}
	return nil
}

// Conjuncts returns the operands of nested ANDs, or e itself.
func Conjuncts(e expr.Expr) []expr.Expr {
	a, ok := e.(*expr.And)
	if !ok {
		return []expr.Expr{e}
	}
	var out []expr.Expr
	for _, c := range a.Args {
		out = append(out, Conjuncts(c)...)
	}
	return out
}

// takesRange reports whether e has a range or a multirange in it.
func takesRange(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		found = found || e.Type().Kind.Ranged()
		return !found
	})
	return found
}

// called returns the name and the arguments of a call, and "" for other expressions.
func called(e expr.Expr) (name string, args []expr.Expr) {
	if c, ok := e.(*expr.Call); ok {
		name, _, _ = strings.Cut(string(c.Fn), "(")
		return name, c.Args
	}
	return "", nil
}

// IsRangeTest reports whether e applies @>, <@ or && to a range or a multirange.
func IsRangeTest(e expr.Expr) bool {
	name, args := called(e)
	return (name == "contains" || name == "contained" || name == "overlap") &&
		(args[0].Type().Kind.Ranged() || args[1].Type().Kind.Ranged())
}

func overlapOperands(e expr.Expr) (x, y OverlapOperand, ok bool) {
	if !IsRangeTest(e) {
		return x, y, false
	}
	name, args := called(e) // an empty range is contained in every range
	return OverlapOperand{Expr: args[0], Empty: name == "contained"},
		OverlapOperand{Expr: args[1], Empty: name == "contains"}, true
}

// betweenBounds reports whether c and one of the earlier conjuncts say that x is not less than
// lower(r), and less than upper(r).
func betweenBounds(c expr.Expr, earlier []expr.Expr) (x, r expr.Expr, ok bool) {
	x, r, bound := comparedBound(c)
	return x, r, bound != "" && slices.ContainsFunc(earlier, func(e expr.Expr) bool {
		y, s, other := comparedBound(e)
		return other != "" && other != bound && expr.Equal(x, y) && expr.Equal(r, s)
	})
}

// Inequality returns the operands of <, <=, > or >=, the lesser first.
func Inequality(e expr.Expr) (less, greater expr.Expr, ok bool) {
	switch op, args := called(e); op {
	case "lt", "le":
		return args[0], args[1], true
	case "gt", "ge":
		return args[1], args[0], true
	}
	return nil, nil, false
}

// comparedBound recognises x >= lower(r), x > lower(r) and x < upper(r), also when written the
// other way round. bound is "lower", "upper", or else "".
func comparedBound(e expr.Expr) (x, r expr.Expr, bound string) {
	op, _ := called(e)
	less, greater, ok := Inequality(e)
	if !ok {
		return nil, nil, ""
	}
	if name, of := called(less); name == "lower" && of[0].Type().Kind.Ranged() {
		return greater, of[0], name
	}
	if name, of := called(greater); name == "upper" && of[0].Type().Kind.Ranged() && op[1] == 't' {
		return less, of[0], name
	}
	return nil, nil, ""
}

// OnSides assigns two operands to the sides of a join with so many left columns. It returns nil
// unless each depends on nothing but the row of one side.
func OnSides(x, y OverlapOperand, width int) *Overlap {
	xs, ys := expr.Columns(x.Expr), expr.Columns(y.Expr)
	varies := func(e expr.Expr) bool { return expr.Draws(e) || expr.CallsRoutine(e) }
	if len(xs) == 0 || len(ys) == 0 || varies(x.Expr) || varies(y.Expr) {
		return nil
	}
	if xs[0] >= width {
		x, y, xs, ys = y, x, ys, xs
	}
	if xs[len(xs)-1] >= width || ys[0] < width {
		return nil
	}
	y.Expr = expr.Shift(y.Expr, -width)
	return &Overlap{x, y}
}
