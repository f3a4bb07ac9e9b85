package lineage

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// side is one input of a join.
type side struct {
	node  plan.Node
	keys  []int
	conds []cond
	outer bool // its rows can be asked for without a match
	rows  []*item
}

// join reads one side by its conditions, and of the other side only the rows that can match: a
// semi-join reduction.
func (t *tracer) join(n *plan.Join, conds []cond) []*item {
	width := plan.Width(n.Left)
	l := &side{node: n.Left, keys: n.LeftKeys, conds: between(conds, 0, width)}
	r := &side{node: n.Right, keys: n.RightKeys, conds: between(conds, width, plan.Width(n))}
	// A condition that fails on NULLs excludes the rows in which its side is missing.
	l.outer = n.Kind != plan.InnerJoin && n.Kind != plan.SemiJoin && r.acceptsNulls()
	r.outer = n.Kind == plan.FullJoin && l.acceptsNulls()
	if l.outer {
		r.conds = nil
	}
	if r.outer {
		l.conds = nil
	}
	switch {
	case l.outer && r.outer:
		l.conds, r.conds = mergedKeyConds(n, conds)
		l.rows, r.rows = merge(t.rows(l.node, l.conds)), merge(t.rows(r.node, r.conds))
	case r.outer || !l.outer && r.selectivity() > l.selectivity():
		t.reduce(r, l, flipped(n.Band))
	default:
		t.reduce(l, r, n.Band)
	}
	return t.pair(n, l, r)
}

func (s *side) acceptsNulls() bool {
	return allHold(s.conds, make([]value.Datum, plan.Width(s.node)))
}

// selectivity ranks how few rows the conditions of a side are likely to leave.
func (s *side) selectivity() int {
	pinned := func(columns []int) bool {
		return len(columns) > 0 && !slices.ContainsFunc(columns, func(k int) bool {
			return !slices.ContainsFunc(s.conds, func(c cond) bool { return c.pins(k) })
		})
	}
	logs := false
	plan.Walk(s.node, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		logs = logs || ok && !scan.Stored
	})
	switch {
	case pinned(plan.Derive(s.node).Key):
		return 4
	case pinned(s.keys):
		return 3
	case len(s.conds) == 0:
		return 0
	case !logs:
		return 2
	}
	return 1
}

// mergedKeyConds returns the conditions on the columns that FULL JOIN ... USING merges, for each
// side.
func mergedKeyConds(n *plan.Join, conds []cond) (left, right []cond) {
	for i, lk := range n.LeftKeys {
		l, r := columnOf(n.Left, lk), columnOf(n.Right, n.RightKeys[i])
		merged := []expr.Expr{l, expr.Shift(r, plan.Width(n.Left))}
		for _, c := range conds {
			if e, ok := c.e.(*expr.Coalesce); ok && slices.EqualFunc(e.Args, merged, expr.Equal) {
				left, right = append(left, c.on(l)), append(right, c.on(r))
			}
		}
	}
	return left, right
}

// flipped returns a band as the right side sees it.
func flipped(b *plan.Band) *plan.Band {
	if b == nil {
		return nil
	}
	out := &plan.Band{Left: b.Right, Right: b.Left, Low: plan.NoLow, High: plan.NoHigh}
	if b.High != plan.NoHigh {
		out.Low = -b.High
	}
	if b.Low != plan.NoLow {
		out.High = -b.Low
	}
	return out
}

// reduce reads first, and then the rows of second that share its keys and lie within the band.
func (t *tracer) reduce(first, second *side, band *plan.Band) {
	if first.rows = merge(t.rows(first.node, first.conds)); len(first.rows) == 0 {
		return
	}
	conds := slices.Clone(second.conds)
	for i, k := range second.keys {
		c := oneOf(columnOf(second.node, k), first.rows, first.keys[i])
		c.null = false
		conds = append(conds, c)
	}
	if band != nil {
		times, c := oneOf(nil, first.rows, band.Left), cond{e: columnOf(second.node, band.Right)}
		if band.High != plan.NoHigh {
			c.lo = shifted(times.lo, -band.High)
		}
		if band.Low != plan.NoLow {
			c.hi = shifted(times.hi, -band.Low)
		}
		conds = append(conds, c)
	}
	second.rows = merge(t.rows(second.node, conds))
}

// pair is a hash join of the rows of two sides.
func (t *tracer) pair(n *plan.Join, l, r *side) (out []*item) {
	buckets, _ := groupBy(r.rows, r.keys)
	matched := map[*item]bool{}
	noLeft := make([]value.Datum, plan.Width(n.Left))
	noRight := make([]value.Datum, plan.Width(n.Right))
	for _, a := range l.rows {
		bucket := buckets[keyOf(a.vals, l.keys)]
		if !t.charge(len(bucket)) {
			return nil
		}
		matches := slices.DeleteFunc(slices.Clone(bucket), func(b *item) bool {
			return !oracle.Matches(n, a.vals, b.vals)
		})
		switch {
		case n.Kind == plan.SemiJoin && len(matches) > 0:
			t.charge(len(matches))
			out = append(out, t.derive(a.vals, a.weight, append(matches, a)...))
		case n.Kind == plan.AntiJoin && len(matches) == 0:
			out = append(out, a)
		case n.Kind.Half():
		case len(matches) == 0 && l.outer:
			out = append(out, t.derive(slices.Concat(a.vals, noRight), a.weight, a))
		default:
			for _, b := range matches {
				matched[b] = true
				t.countPair(a.weight, b.weight)
				out = append(out, t.derive(slices.Concat(a.vals, b.vals), a.weight*b.weight, a, b))
			}
		}
	}
	for _, b := range r.rows {
		if r.outer && !matched[b] {
			out = append(out, t.derive(slices.Concat(noLeft, b.vals), b.weight, b))
		}
	}
	return out
}

func (t *tracer) asof(n *plan.Asof, conds []cond) (out []*item) {
	width := plan.Width(n.Left)
	l := &side{node: n.Left, keys: n.LeftKeys, conds: between(conds, 0, width)}
	r := &side{node: n.Right, keys: n.RightKeys}
	t.reduce(l, r, nil)
	buckets, _ := groupBy(r.rows, r.keys)
	byValue := map[string]*item{}
	for _, b := range r.rows {
		byValue[encode(b.vals)] = b
	}
	for _, a := range l.rows {
		bucket := buckets[keyOf(a.vals, l.keys)]
		if !t.charge(len(bucket) * sortSteps) {
			return nil
		}
		for _, pair := range oracle.Apply(n, plain(a), plain(bucket...)) {
			it := t.derive(pair.Vals, pair.Weight, a)
			if !pair.Vals[width+n.RightTime].IsNull() {
				it.from = append(it.from, byValue[encode(pair.Vals[width:])])
			}
			out = append(out, it)
		}
	}
	return out
}
