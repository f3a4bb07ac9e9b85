package compile

import (
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/operator/join"
	"weir/stream/plan"
)

func (c *compiler) join(op int, n *plan.Join) (built, error) {
	l, err := c.node(n.Left)
	if err != nil {
		return l, err
	}
	r, err := c.node(n.Right)
	if err != nil {
		return r, err
	}
	timed := make([]bool, len(l.types)+len(r.types))
	spec := join.JoinSpec{
		Op: op, Left: l.types, Right: r.types, KeepsRows: plan.BelowWatermark(n),
		LeftKeys: append([]int{}, n.LeftKeys...), RightKeys: append([]int{}, n.RightKeys...),
	}
	lk, rk := spec.LeftKeys, spec.RightKeys
	for i := range lk { // pairs that carry marks come first
		if l.timed[lk[i]] && r.timed[rk[i]] {
			first := spec.Timed
			lk[first], lk[i] = lk[i], lk[first]
			rk[first], rk[i] = rk[i], rk[first]
			timed[lk[first]], timed[len(l.types)+rk[first]] = true, true
			spec.Timed++
		}
	}
	if b := n.Band; b != nil {
		both := l.timed[b.Left] && r.timed[b.Right]
		spec.Band = &join.Band{
			Left: b.Left, Right: b.Right, Low: b.Low, High: b.High,
			Marked: l.timed[b.Left] || r.timed[b.Right],
		}
		at := len(l.types) + b.Right
		timed[b.Left] = timed[b.Left] || both && b.Low != plan.NoLow
		timed[at] = timed[at] || both && b.High != plan.NoHigh
	}
	if n.Residual != nil {
		if spec.Residual, err = expr.Compile(n.Residual); err != nil {
			return l, err
		}
	}
	if o := n.Overlap(); o != nil {
		if spec.LeftAxis, spec.RightAxis, err = Axes(o); err != nil {
			return l, err
		}
	}
	if c.plain(n) {
		if once := join.NewOnce(spec); once != nil {
			return c.add(once, 0, timed, l.at, r.at), nil
		}
	}
	return c.add(joinOperator(n, spec), 0, timed[:len(n.Schema())], l.at, r.at), nil
}

// joinOperator picks the operator: rows of one key differ in having a match only if something
// besides the keys judges their pairs.
func joinOperator(n *plan.Join, spec join.JoinSpec) operator.Operator {
	switch keysOnly := n.Residual == nil && n.Band == nil; {
	case n.Kind == plan.InnerJoin:
		return join.NewJoin(spec)
	case keysOnly && n.Kind.Half():
		grows := plan.Derive(n.Right).AppendOnly
		return join.NewHalfJoin(spec, n.Kind == plan.AntiJoin, grows)
	case keysOnly:
		return join.NewOuterJoin(spec, n.Kind == plan.FullJoin)
	}
	return join.NewJudgedJoin(spec, map[plan.JoinKind]join.JoinShape{
		plan.LeftJoin: join.LeftShape, plan.FullJoin: join.FullShape,
		plan.SemiJoin: join.SemiShape, plan.AntiJoin: join.AntiShape,
	}[n.Kind])
}

// Axes compiles the operands of a join on ranges.
func Axes(o *plan.Overlap) (left, right *join.Axis, err error) {
	left = &join.Axis{Null: o.Left.Null, Empty: o.Left.Empty}
	right = &join.Axis{Null: o.Right.Null, Empty: o.Right.Empty, Right: true}
	if left.Operand, err = expr.Compile(o.Left.Expr); err == nil {
		right.Operand, err = expr.Compile(o.Right.Expr)
	}
	return left, right, err
}
