package query

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Set operations and recursion whose results have values of their input: see scope.Preserves.

// preservedSetOp returns n, or if equal values can differ in form, a grouping of both sides that
// counts the rows of each and takes values from the left one.
func (b *Binder) preservedSetOp(n *plan.SetOp, at int) (plan.Node, error) {
	fields := n.Schema()
	appending := !n.Except && b.KeepsAppending(n)
	preserves := func(f plan.Field) bool { return b.Preserves(f.Type, appending) }
	if !slices.ContainsFunc(fields, preserves) {
		return n, nil
	}
	width := len(fields)
	sides := &plan.UnionAll{}
	for i, side := range n.Children() {
		p := scope.Picked(side, width)
		p.Exprs = append(p.Exprs, scope.Bool(i == 0), scope.Bool(i == 1))
		p.Names, p.Hide = append(p.Names, "left", "right"), nil
		sides.Inputs = append(sides.Inputs, p)
	}
	groups, out := &plan.Aggregate{Input: sides}, scope.Picked(n, width)
	groups.Names, out.Hide = slices.Clone(out.Names), nil
	add := func(call plan.AggCall, side int, name string) expr.Expr {
		call.Filter = width + side
		groups.Calls, groups.Names = append(groups.Calls, call), append(groups.Names, name)
		return scope.ColumnAt(len(groups.Names)-1, call.Type)
	}
	for i, f := range fields {
		if groups.GroupBy = append(groups.GroupBy, i); f.Type.Variable() {
			out.Exprs[i] = add(plan.Call(aggregates.Representative, i, f.Type), 0, f.Name)
		}
	}
	count := plan.Call(plan.CountStar, -1, scope.Int8Type)
	left, right := add(count, 0, "left"), add(count, 1, "right")
	copies := scope.Compare("least", left, right)
	if n.Except {
		copies = scope.Compare("-", left, right)
	}
	keep := scope.Compare(">", copies, bigint(0))
	if n.Except && !n.All {
		keep = scope.Compare("=", right, bigint(0))
	}
	if out.Input = scope.Filtered(groups, []expr.Expr{keep}); !n.All {
		return out, nil
	}
	var err error
	out.Input, err = b.repeated(out.Input, copies, at)
	return out, err
}

func bigint(n int64) expr.Expr { return expr.Const{D: value.NewInt8(n), T: scope.Int8Type} }

// repeated has each row of n as often as an expression says. It takes two series, since one has at
// most MaxSetRows rows.
func (b *Binder) repeated(n plan.Node, times expr.Expr, at int) (plan.Node, error) {
	first := scope.ColumnAt(plan.Width(n), scope.Int8Type)
	last := scope.Compare("least", scope.Compare("+", first, bigint(expr.MaxSetRows-1)), times)
	for _, bounds := range [][]expr.Expr{{bigint(1), times, bigint(expr.MaxSetRows)}, {first, last}} {
		var args []scope.Scalar
		for _, e := range bounds {
			args = append(args, scope.Scalar{Expr: e, At: at})
		}
		call, _, err := b.ResolveSet("generate_series", args, at)
		if err != nil {
			return nil, err
		}
		n = &plan.Flatten{
			Input: n, Calls: []plan.SetCall{call},
			Fields: []plan.Field{{Name: "copy", Type: scope.Int8Type}},
		}
	}
	return n, nil
}

// preservedRecursion returns r, or for UNION over values that can differ in form, a recursion over
// their packed forms whose equal rows are merged at the end.
func (b *Binder) preservedRecursion(r *plan.Recursive) plan.Node {
	fields, appending := r.Schema(), b.InView || b.InPlain
	packs := func(f plan.Field) bool { return b.Preserves(f.Type, appending) }
	if !r.Distinct || !slices.ContainsFunc(fields, packs) {
		return r
	}
	pack := func(n plan.Node) plan.Node {
		p := scope.Picked(n, len(fields))
		for i, f := range fields {
			if packs(f) {
				p.Exprs[i] = b.Packed(p.Exprs[i])
			}
		}
		return p
	}
	unpack := func(n plan.Node) plan.Node {
		p := scope.Picked(n, len(fields))
		for i, f := range fields {
			p.Exprs[i] = scope.Unpacked(p.Exprs[i], f.Type)
		}
		return p
	}
	init := pack(r.Init)
	b.PayPlan(r.Step)
	step := pack(withSelf(r.Step, unpack(&plan.Self{Fields: init.Schema()})))
	return b.DistinctRows(unpack(&plan.Recursive{Init: init, Step: step, Distinct: true}))
}

// withSelf replaces what a recursive term reads of its own recursion.
func withSelf(n, self plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Self:
		return self
	case *plan.Recursive: // has a Self of its own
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
