package lineage

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// sortSteps is the charge for one row that an operator encodes and sorts.
const sortSteps = 10

// samePartitions returns the conditions for the rows of n that share a partition with some items.
func samePartitions(n plan.Node, by []int, items []*item) (out []cond) {
	for _, c := range by {
		out = append(out, oneOf(columnOf(n, c), items, c))
	}
	return out
}

// notAfter returns a condition that keeps at least the rows that do not sort after all items.
func notAfter(n plan.Node, keys []plan.SortKey, items []*item) []cond {
	if len(keys) == 0 {
		return nil
	}
	k := keys[0]
	last := slices.MaxFunc(items, func(a, b *item) int {
		return oracle.Compare(keys[:1], nil, a.vals, b.vals)
	}).vals[k.Col]
	c := cond{e: columnOf(n, k.Col), null: k.NullsFirst, hi: last}
	if last.IsNull() {
		return nil
	}
	if k.Desc {
		c.lo, c.hi = last, value.NullDatum
	}
	return []cond{c}
}

// sorted returns the merged rows of one partition in order, each as often as its weight says.
func (t *tracer) sorted(in plan.Node, keys []plan.SortKey, items []*item) (out []*item) {
	visible := plan.Visible(in.Schema())
	slices.SortStableFunc(items, func(a, b *item) int {
		return oracle.Compare(keys, visible, a.vals, b.vals)
	})
	for _, it := range items {
		for i := int64(0); i < it.weight && t.charge(sortSteps); i++ {
			out = append(out, it)
		}
	}
	return out
}

// topN finds the candidates for the requested rows, and then the rows that rank before them.
func (t *tracer) topN(n *plan.TopN, conds []cond) (out []*item) {
	width := plan.Width(n.Input)
	conds = between(conds, 0, width)
	in := merge(t.rows(n.Input, conds))
	if len(in) > 0 && len(onGroups(conds, n.PartitionBy)) < len(conds) {
		conds = append(samePartitions(n.Input, n.PartitionBy, in), notAfter(n.Input, n.Keys, in)...)
		in = merge(t.rows(n.Input, conds))
	}
	groups, keys := groupBy(in, n.PartitionBy)
	for _, k := range keys {
		part := t.sorted(n.Input, n.Keys, groups[k])
		if t.err != nil { // the oracle would repeat the rows too, without a limit
			return nil
		}
		for i, r := range oracle.Apply(n, plain(groups[k]...)) {
			if t.err != nil {
				return nil
			}
			at := int(n.Offset) + i
			from := part[at : at+1]
			if n.Numbered || n.Offset > 0 { // its position is part of the result
				from = part[:at+1]
			}
			out = append(out, t.derive(r.Vals, 1, from...))
		}
	}
	return out
}

// over finds the input rows of the requested rows, and then their frames.
func (t *tracer) over(n *plan.Over, conds []cond) (out []*item) {
	wanted := merge(t.rows(n.Input, between(conds, 0, plan.Width(n.Input))))
	if len(wanted) == 0 {
		return nil
	}
	conds = append(samePartitions(n.Input, n.PartitionBy, wanted), frameConds(n, wanted)...)
	// The results of the windows below are not needed for the rows of a frame. Computing them anyway
	// would read the frames of every row of this frame, and so on.
	input, stripped := n.Input, false
	if !t.allWindows {
		input, stripped = withoutWindows(n.Input, overColumns(n))
		t.skippedWindows = t.skippedWindows || stripped
	}
	parts, ties := t.partitions(n, input, conds)
	if stripped && ties && ordersPeers(n) { // ties are broken by all columns
		stripped = false
		parts, _ = t.partitions(n, n.Input, conds)
	}
	groups, keys := groupBy(wanted, n.PartitionBy)
	for _, k := range keys {
		part := parts[k]
		vals := make([][]value.Datum, len(part))
		for i, it := range part {
			vals[i] = it.vals
		}
		p := oracle.NewPartition(n, vals)
		for _, it := range groups[k] {
			first := position(n, part, it, stripped) // -1 only if the source contradicts itself
			for i := 0; first >= 0 && i < int(it.weight) && t.charge(overSteps(n, len(part))); i++ {
				at := first + i
				if stripped {
					at = first // peers have equal results
				}
				if results, ok := p.Results(at); ok {
					out = append(out, t.derive(slices.Concat(it.vals, results), 1, frame(p, part, at, it)...))
				}
			}
		}
	}
	return out
}

// partitions returns the sorted partitions of an input of n, and whether any of them has peers.
func (t *tracer) partitions(n *plan.Over, input plan.Node, conds []cond) (
	parts map[string][]*item, ties bool,
) {
	parts, keys := groupBy(merge(t.rows(input, conds)), n.PartitionBy)
	for _, k := range keys {
		part := t.sorted(n.Input, n.Keys, parts[k])
		for i := 1; i < len(part); i++ {
			ties = ties || oracle.Compare(n.Keys, nil, part[i-1].vals, part[i].vals) == 0
		}
		parts[k] = part
	}
	return parts, ties
}

// position returns the first index of a row in its partition, or of any peer if that will do.
func position(n *plan.Over, part []*item, it *item, anyPeer bool) int {
	own := encode(it.vals)
	return slices.IndexFunc(part, func(other *item) bool {
		return oracle.Compare(n.Keys, nil, other.vals, it.vals) == 0 &&
			(anyPeer || encode(other.vals) == own)
	})
}

// frame returns the derivation of row i of a partition.
func frame(p oracle.Partition, part []*item, i int, own *item) []*item {
	from := []*item{own}
	for k, other := range part {
		if p.Uses(i, k) {
			from = append(from, other)
		}
	}
	return from
}

// overSteps is the work of the oracle for one row of a partition.
func overSteps(n *plan.Over, rows int) (steps int) {
	for _, c := range n.Calls {
		if steps += rows * sortSteps; c.IgnoreNulls {
			steps += rows * rows
		}
	}
	return steps
}

// ordersPeers reports whether peers can have different results, or results depend on their order.
func ordersPeers(n *plan.Over) bool {
	return slices.ContainsFunc(n.Calls, func(c plan.OverCall) bool {
		switch c.Func {
		case plan.OverRank, plan.OverDenseRank, plan.OverPercentRank, plan.OverCumeDist:
			return false
		case plan.OverAggregate:
			def := c.Call.Func.Def()
			return c.Frame.Mode == plan.FrameRows || c.Frame.Exclude != plan.ExcludeNone ||
				def.Forecast && def.Family == aggregates.Ordered
		}
		return true
	})
}

// frameConds returns bounds on the first sort key that hold for the frames of some rows.
func frameConds(n *plan.Over, items []*item) (out []cond) {
	bounded, back := len(n.Keys) == 1 && !n.Keys[0].Desc, int64(0)
	for _, c := range n.Calls {
		switch c.Func {
		case plan.OverRowNumber, plan.OverRank, plan.OverDenseRank:
			bounded = false
		case plan.OverLag:
			if bounded = false; len(c.Args) > 1 { // the distance may be negative
				return nil
			}
		case plan.OverAggregate, plan.OverFirst, plan.OverLast, plan.OverNth:
			if c.Frame.End.Kind > plan.CurrentRow {
				return nil
			}
			by := c.Frame.Start.Offset
			bounded = bounded && c.Frame.Mode == plan.FrameRange && c.Frame.Start.Kind == plan.Preceding &&
				by.Kind == value.Interval && by.V.Months == 0 && by.V.Days >= 0 && by.V.Days < maxFrameDays &&
				by.V.Micros >= 0 && by.V.Micros < maxFrameDays*value.MicrosPerDay
			back = max(back, int64(by.V.Days)*value.MicrosPerDay+by.V.Micros)
		default:
			return nil
		}
	}
	out = notAfter(n.Input, n.Keys, items)
	if bounded && len(out) == 1 {
		out[0].lo = shifted(oneOf(nil, items, n.Keys[0].Col).lo, -back)
	}
	return out
}

// maxFrameDays keeps the length of a frame in microseconds from overflowing.
const maxFrameDays = 1 << 20

// overColumns returns the input columns that window functions read.
func overColumns(n *plan.Over) []int {
	used := slices.Clone(n.PartitionBy)
	keys := slices.Clone(n.Keys)
	for _, c := range n.Calls {
		if used = append(used, c.Args...); c.Func == plan.OverAggregate {
			used = append(used, c.Call.Arg, c.Call.Extra, c.Call.Filter)
			keys = append(keys, c.Call.OrderBy...)
		}
	}
	for _, k := range keys {
		used = append(used, k.Col)
	}
	return slices.DeleteFunc(used, func(c int) bool { return c < 0 })
}

// withoutWindows returns a plan with the same values in the used columns as n, in which window
// functions that those do not depend on are replaced by NULL. ok is false if there are none.
func withoutWindows(n plan.Node, used []int) (_ plan.Node, ok bool) {
	var input plan.Node
	exprs := make([]expr.Expr, plan.Width(n))
	switch n := n.(type) {
	case *plan.Project:
		input = n.Input
		copy(exprs, n.Exprs)
	case *plan.Over:
		input, ok = n.Input, true
		for i := range plan.Width(input) {
			exprs[i] = columnOf(input, i)
		}
	default:
		return n, false
	}
	out := &plan.Project{}
	var below []int
	for i, f := range n.Schema() {
		e := expr.Expr(expr.Const{T: f.Type})
		if slices.Contains(used, i) {
			if e = exprs[i]; e == nil {
				return n, false
			}
			below = append(below, expr.Columns(e)...)
		}
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, f.Name)
	}
	var deeper bool
	if out.Input, deeper = withoutWindows(input, below); !ok && !deeper {
		return n, false
	}
	return out, true
}

// session returns each row with the bounds of its session, which all rows of the session determine.
func (t *tracer) session(n *plan.Session, conds []cond) (out []*item) {
	width := plan.Width(n.Input)
	conds = between(conds, 0, width)
	read := func(conds []cond) []*item {
		if n.AtFrontier { // a retraction may have been left out, so it must not cancel its row yet
			return t.rows(n.Input, conds)
		}
		if n.Late == nil {
			return merge(t.rows(n.Input, conds))
		}
		return append(merge(t.rows(n.Input, conds)), t.rows(n.Late, conds)...)
	}
	in := read(conds)
	if len(in) > 0 && len(onGroups(conds, n.PartitionBy)) < len(conds) {
		in = read(samePartitions(n.Input, n.PartitionBy, in))
	}
	if n.AtFrontier {
		in = t.inSessions(n, in)
	}
	// The oracle gets only the time and the position of each row, so that equal rows stay apart.
	fields := []plan.Field{n.Input.Schema()[n.TimeCol], {Type: value.Of(value.Int8)}}
	slim := &plan.Session{
		Input: &plan.Values{Fields: fields}, Late: &plan.Values{Fields: fields}, GapMicros: n.GapMicros,
		Inclusive: n.Inclusive,
	}
	groups, keys := groupBy(in, n.PartitionBy)
	for _, k := range keys {
		part := groups[k]
		if !t.charge(len(part) * len(part)) {
			return nil
		}
		var onTime, late []oracle.Row
		for i, it := range part {
			r := oracle.Row{Weight: it.weight}
			r.Vals = append([]value.Datum{it.vals[n.TimeCol], value.NewInt8(int64(i))}, it.vals[width:]...)
			if len(it.vals) > width {
				late = append(late, r)
			} else {
				onTime = append(onTime, r)
			}
		}
		sessions := map[int64]*item{} // by start
		for _, r := range oracle.Apply(slim, onTime, late) {
			it, start := part[r.Vals[1].I], r.Vals[2].I
			if sessions[start] == nil {
				sessions[start] = &item{}
			}
			sessions[start].from = append(sessions[start].from, it)
			vals := slices.Concat(it.vals[:width], r.Vals[2:])
			out = append(out, t.derive(vals, it.weight, sessions[start]))
		}
	}
	return out
}
