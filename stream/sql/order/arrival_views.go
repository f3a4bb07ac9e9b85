package order

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file handles the arrival order at the boundary of a materialized view: the columns in which
// a view stores it, and the ties that it cannot break.

// maxOrderColumns limits the order columns of a view. Each nested union adds one.
const maxOrderColumns = 12

// keep appends the arrival order of a view's query as hidden columns. It returns nil if ascending
// bigints cannot express that order, or if rewriting may yet derive a key for the view.
func (a *arrivals) keep(n plan.Node) plan.Node {
	in, width := a.ordered(n, false), plan.Width(n)
	fields := in.node.Schema()
	if in.position != 1 && in.position != 3 || !in.unique || in.own != nil || in.ranked ||
		in.strength != byKey || in.byBranch ||
		len(in.keys) > min(maxOrderColumns, catalog.MaxColumns-width) ||
		slices.ContainsFunc(in.keys, func(k key) bool {
			return k.Desc || k.NullsFirst || fields[k.Col].Type.Kind != value.Int8
		}) {
		return nil
	}
	p := restore(n, in.node, span(0, width))
	for _, k := range in.keys {
		appendHidden(p, column(k.Col, fields), "weir_arrival")
	}
	switch a.changed = true; {
	case in.position == 1:
		a.Keep(catalog.ByOffset)
	case in.byStream:
		a.Keep(catalog.ByBlock)
	default:
		a.Keep(catalog.ByPosition)
	}
	return p
}

// Ties tells why rows that have arrived in some order may be taken in another.
type Ties struct {
	// ByBranch is set if a union takes streams one after the other, and ByStream if it does so within
	// each block.
	ByBranch, ByStream bool
	// InTransaction is set if nothing but their arrival orders the rows of several streams, although
	// that is unknown within a transaction.
	InTransaction bool
	// Sources are the scans whose order would matter, of which some have none.
	Sources []*plan.Scan
}

// checkTies reports an observer that asks for the arrival order and may not get it. That is one
// without sort keys, or whose last key is a time. The arguments are those of ties.
func (a *arrivals) checkTies(in arrived, equal []int, keys []plan.SortKey) {
	inTransaction := in.merged && len(keys) == 0
	if in.unique && !in.byBranch && !in.byStream && !inTransaction || in.strength == stated ||
		len(keys) == 0 && (in.strength == incidental || a.ExplicitOnly) ||
		len(keys) > 0 && !isTime(in.node.Schema()[keys[len(keys)-1].Col].Type) {
		return
	}
	t := Ties{ByBranch: in.byBranch, ByStream: in.byStream, InTransaction: inTransaction}
	if !in.unique {
		t.Sources = Sources(in.node, a.Meter)
	}
	cols := slices.Clone(equal)
	for _, k := range keys {
		cols = append(cols, k.Col)
	}
	a.Tied(t, func() bool { return !a.matchesOnce(in.node, cols) })
}

// Sources returns the scans from which the rows of a plan would inherit an arrival order.
func Sources(n plan.Node, m *cost.Meter) (out []*plan.Scan) {
	seen := map[plan.Node]bool{}
	var visit func(plan.Node)
	visit = func(n plan.Node) {
		if seen[n] {
			return
		}
		m.Pay(cost.Unit)
		seen[n] = true
		inputs := n.Children()
		followed := min(len(inputs), 1)
		switch n := n.(type) {
		case *plan.Scan:
			out = append(out, n)
		case *plan.Aggregate, *plan.SetOp, *plan.Match, *plan.Recursive:
			followed = 0
		case *plan.UnionAll:
			followed = len(inputs)
		case *plan.Join:
			if !n.Kind.Half() {
				followed = 2
			}
		}
		for _, in := range inputs[:followed] {
			visit(in)
		}
	}
	visit(n)
	return out
}
