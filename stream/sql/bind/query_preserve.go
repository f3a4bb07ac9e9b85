package bind

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file plans set operations and recursive queries so that their results preserve the
// representation of input values (see preserves).

// preservedSetOp returns n unless a column can have several representations of equal values. In
// that case it returns an equivalent aggregation over both sides, which counts the rows of each
// side and takes the values from the left one.
func (b *binder) preservedSetOp(n *plan.SetOp, at int) (plan.Node, error) {
	fields := n.Schema()
	appending := !n.Except && b.needsAppendOnly(n)
	preserves := func(f plan.Field) bool {
		return b.preserves(f.Type, appending) || f.Type.HasUnboundedChar()
	}
	if !slices.ContainsFunc(fields, preserves) {
		return n, nil
	}
	width := len(fields)
	sides := &plan.UnionAll{}
	for i, side := range n.Children() {
		p := projectFirst(side, width)
		p.Exprs = append(p.Exprs, boolConst(i == 0), boolConst(i == 1))
		p.Names, p.Hide = append(p.Names, "left", "right"), nil
		sides.Inputs = append(sides.Inputs, p)
	}
	groups, out := &plan.Aggregate{Input: sides}, projectFirst(n, width)
	groups.Names, out.Hide = slices.Clone(out.Names), nil
	add := func(call plan.AggCall, side int, name string) expr.Expr {
		call.Filter = width + side
		groups.Calls, groups.Names = append(groups.Calls, call), append(groups.Names, name)
		return ColumnAt(len(groups.Names)-1, call.Type)
	}
	for i, f := range fields {
		if groups.GroupBy = append(groups.GroupBy, i); f.Type.Variable() || f.Type.HasUnboundedChar() {
			out.Exprs[i] = add(plan.Call(aggregates.Representative, i, f.Type), 0, f.Name)
		}
	}
	count := plan.Call(plan.CountStar, -1, Int8Type)
	left, right := add(count, 0, "left"), add(count, 1, "right")
	copies := Compare("least", left, right)
	if n.Except {
		copies = Compare("-", left, right)
	}
	keep := Compare(">", copies, bigint(0))
	if n.Except && !n.All {
		keep = Compare("=", right, bigint(0))
	}
	if out.Input = Filtered(groups, []expr.Expr{keep}); !n.All {
		return out, nil
	}
	var err error
	out.Input, err = b.repeatRows(out.Input, copies, at)
	return out, err
}

func bigint(n int64) expr.Expr { return expr.Const{D: value.NewInt8(n), T: Int8Type} }

// repeatRows repeats each row of n the number of times that an expression specifies. It nests two
// series, since each returns at most fn.MaxSetRows rows.
func (b *binder) repeatRows(n plan.Node, times expr.Expr, at int) (plan.Node, error) {
	first := ColumnAt(plan.Width(n), Int8Type)
	last := Compare("least", Compare("+", first, bigint(fn.MaxSetRows-1)), times)
	for _, bounds := range [][]expr.Expr{{bigint(1), times, bigint(fn.MaxSetRows)}, {first, last}} {
		var args []scalar
		for _, e := range bounds {
			args = append(args, scalar{expr: e, at: at})
		}
		call, _, err := b.resolveSet("generate_series", args, at)
		if err != nil {
			return nil, err
		}
		n = &plan.Flatten{
			Input: n, Calls: []plan.SetCall{call},
			Fields: []plan.Field{{Name: "copy", Type: Int8Type}},
		}
	}
	return n, nil
}

// preservedRecursion returns r unless it is a UNION over values that can have several
// representations. In that case it returns a recursion over the packed values, followed by
// duplicate removal.
func (b *binder) preservedRecursion(r *plan.Recursive) plan.Node {
	fields, appending := r.Schema(), b.inView || b.inPlainView
	packs := func(f plan.Field) bool { return b.preserves(f.Type, appending) }
	if !r.Distinct || !slices.ContainsFunc(fields, packs) {
		return r
	}
	pack := func(n plan.Node) plan.Node {
		p := projectFirst(n, len(fields))
		for i, f := range fields {
			if packs(f) {
				p.Exprs[i] = b.pack(p.Exprs[i])
			}
		}
		return p
	}
	unpack := func(n plan.Node) plan.Node {
		p := projectFirst(n, len(fields))
		for i, f := range fields {
			p.Exprs[i] = unpack(p.Exprs[i], f.Type)
		}
		return p
	}
	init := pack(r.Init)
	b.PayPlan(r.Step)
	step := pack(withSelf(r.Step, unpack(&plan.Self{Fields: init.Schema()})))
	return b.distinctRows(unpack(&plan.Recursive{Init: init, Step: step, Distinct: true}))
}

// withSelf replaces the recursive reference in the recursive term n with self.
func withSelf(n, self plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Self:
		return self
	case *plan.Recursive: // a nested recursion has its own Self
		return n
	}
	children := slices.Clone(n.Children())
	if len(children) == 0 {
		return n
	}
	for i, c := range children {
		children[i] = withSelf(c, self)
	}
	return n.With(children)
}
