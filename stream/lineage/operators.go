package lineage

import (
	"maps"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// item is an intermediate row with its derivation.
type item struct {
	vals   []value.Datum
	weight int64
	from   []*item
	base   *Row // set for the output of a scan
}

func (t *tracer) derive(vals []value.Datum, weight int64, from ...*item) *item {
	t.hold(vals)
	return &item{vals: vals, weight: weight, from: from}
}

// hold charges for the memory of a row.
func (t *tracer) hold(vals []value.Datum) {
	steps := rowSteps
	for _, d := range vals {
		steps += valueSteps + d.VarBytes()/4
	}
	t.held += 4 * int64(steps)
	t.charge(steps)
}

// plain returns items as rows for the oracle.
func plain(items ...*item) []oracle.Row {
	out := make([]oracle.Row, len(items))
	for i, it := range items {
		out[i] = oracle.Row{Vals: it.vals, Weight: it.weight}
	}
	return out
}

// merge is oracle.Consolidate for items. A row and its retraction cancel, and leave no lineage.
func merge(items []*item) (out []*item) {
	equal := map[string][]*item{}
	for _, it := range items {
		k := encode(it.vals)
		equal[k] = append(equal[k], it)
	}
	for _, k := range slices.Sorted(maps.Keys(equal)) {
		sum := equal[k][0]
		if len(equal[k]) > 1 {
			sum = &item{vals: sum.vals, from: equal[k]}
			for _, it := range equal[k] {
				sum.weight += it.weight
			}
		}
		if sum.weight != 0 {
			out = append(out, sum)
		}
	}
	return out
}

// keyOf returns an encoding of some columns that is the same for equal values.
func keyOf(vals []value.Datum, columns []int) string {
	var key []byte
	for _, c := range columns {
		key = row.AppendKeyDatum(key, vals[c])
	}
	return string(key)
}

// groupBy splits items by some columns. keys lists the groups in order of first occurrence.
func groupBy(items []*item, columns []int) (groups map[string][]*item, keys []string) {
	groups = map[string][]*item{}
	for _, it := range items {
		k := keyOf(it.vals, columns)
		if groups[k] == nil {
			keys = append(keys, k)
		}
		groups[k] = append(groups[k], it)
	}
	return groups, keys
}

// rows returns the rows of a plan that satisfy the conditions.
func (t *tracer) rows(n plan.Node, conds []cond) []*item {
	var open []cond
	for _, c := range conds {
		if len(expr.Columns(c.e)) > 0 {
			open = append(open, c)
		} else if !c.holds(nil) {
			return nil
		}
	}
	if t.err != nil {
		return nil
	}
	out := t.operator(n, open)
	if t.err != nil {
		return nil
	}
	return slices.DeleteFunc(out, func(it *item) bool { return !allHold(open, it.vals) })
}

// operator returns at least the rows of n that satisfy the conditions. Any other row that it
// returns may be wrong.
func (t *tracer) operator(n plan.Node, conds []cond) (out []*item) {
	switch n := n.(type) {
	case *plan.Scan:
		return t.scan(n, conds)
	case *plan.Filter:
		return t.filter(n, conds)
	case *plan.Project:
		return t.project(n, conds)
	case *plan.Window:
		return t.each(n, t.rows(n.Input, windowConds(n, conds)))
	case *plan.Flatten:
		return t.each(n, t.rows(n.Input, between(conds, 0, plan.Width(n.Input))))
	case *plan.Values:
		for _, vals := range n.Rows {
			out = append(out, t.derive(vals, 1))
		}
	case *plan.UnionAll, *plan.Lateness, *plan.EmitOnClose, *plan.Frontier, *plan.DropClosed:
		for _, child := range n.Children() {
			out = append(out, t.rows(child, conds)...)
		}
	case *plan.Retract:
		out = t.rows(n.Input, conds)
		for _, it := range t.rows(n.Retracted, conds) {
			out = append(out, t.derive(it.vals, -it.weight, it))
		}
	case *plan.Admit:
		return t.admit(n, conds)
	case *plan.LateInput:
		return t.lateInput(n, conds)
	case *plan.Aggregate:
		return t.aggregate(n, conds)
	case *plan.SetOp:
		return t.setOp(n, conds)
	case *plan.Join:
		return t.join(n, conds)
	case *plan.Asof:
		return t.asof(n, conds)
	case *plan.TopN:
		return t.topN(n, conds)
	case *plan.Over:
		return t.over(n, conds)
	case *plan.Session:
		return t.session(n, conds)
	default:
		t.err = &Error{SQLState: "0A000", Message: "lineage is not supported for " + plan.Describe(n)}
	}
	return out
}

func (t *tracer) scan(n *plan.Scan, conds []cond) (out []*item) {
	def := t.graph.Relations[slices.IndexFunc(t.graph.Relations, func(r *catalog.Relation) bool {
		return r.ID == n.Relation
	})]
	known := def.ColumnsAt(n.Version)
	column := func(i int) int { return known[n.Columns[i]] }
	err := t.src.Read(newRead(def, mapped(conds, column)), func(vals []value.Datum, w int64) error {
		id := rowID{def.ID, encode(vals)}
		if t.known[id] == nil {
			if len(t.known) == MaxRead {
				return tooManyRows(def)
			}
			t.hold(vals)
			t.known[id] = &Row{Relation: def, Vals: vals, Weight: w}
		}
		it := t.derive(make([]value.Datum, len(n.Columns)), w)
		for i := range it.vals {
			if column(i) >= 0 { // a plan does not use a column that a view has lost
				it.vals[i] = vals[column(i)]
			}
		}
		it.base, out = t.known[id], append(out, it)
		return t.err
	})
	if t.err == nil {
		t.err = err
	}
	return out
}

func (t *tracer) filter(n *plan.Filter, conds []cond) []*item {
	if _, ok := n.Input.(*plan.Scan); ok { // elsewhere, it would mislead the choice of a join's side
		conds = append(slices.Clone(conds), isTrue(n.Pred)...)
	}
	return slices.DeleteFunc(t.rows(n.Input, conds), func(it *item) bool {
		d, err := expr.EvalRow(n.Pred, it.vals, fn.Env{Limits: fn.StoredLimits})
		return err != nil || !d.Bool()
	})
}

func (t *tracer) project(n *plan.Project, conds []cond) []*item {
	var below []cond
	for _, c := range conds {
		if e := expr.Substitute(c.e, n.Exprs); size(e) <= maxCondSize {
			below = append(below, c.on(e))
		}
	}
	var out []*item
next:
	for _, it := range t.rows(n.Input, below) {
		vals := make([]value.Datum, len(n.Exprs))
		for i, e := range n.Exprs {
			var err *value.Error
			if vals[i], err = expr.EvalRow(e, it.vals, fn.Env{Limits: fn.StoredLimits}); err != nil {
				continue next
			}
		}
		if out = append(out, t.derive(vals, it.weight, it)); t.err != nil {
			return nil
		}
	}
	return out
}

// each applies an operator whose every output row comes from one input row.
func (t *tracer) each(n plan.Node, in []*item) (out []*item) {
	for _, it := range in {
		if t.err != nil {
			return nil
		}
		out = t.appendAll(out, oracle.Apply(n, plain(it)), it)
	}
	return out
}

// appendAll appends rows that have the same derivation.
func (t *tracer) appendAll(out []*item, rows []oracle.Row, from ...*item) []*item {
	for _, r := range rows {
		out = append(out, t.derive(r.Vals, r.Weight, from...))
	}
	return out
}

// windowConds turns conditions on the bounds of windows into bounds on the time of their rows.
func windowConds(n *plan.Window, conds []cond) []cond {
	width := plan.Width(n.Input)
	out, longest := between(conds, 0, width), n.SizeMicros
	if n.Calendar != nil { // a clock change adds less than the size, and less than a step
		longest *= 3
	}
	for _, c := range conds {
		time := cond{e: columnOf(n.Input, n.TimeCol)}
		switch c.column() {
		case width:
			time.lo, time.hi = c.lo, shifted(c.hi, longest-1)
		case width + 1:
			time.lo, time.hi = shifted(c.lo, -longest), shifted(c.hi, -1)
		default:
			continue
		}
		out = append(out, time)
	}
	return out
}

func (t *tracer) admit(n *plan.Admit, conds []cond) (out []*item) {
	width := plan.Width(n.OnTime)
	late := between(conds, 0, width)
	onTime := slices.Clone(late)
	for _, c := range conds {
		if c.column() != width {
			continue
		}
		// This is the effective time: the row's own time if it is on time, and otherwise no earlier.
		time := columnOf(n.OnTime, n.TimeCol)
		onTime, late = append(onTime, c.on(time)), append(late, cond{e: time, hi: c.hi})
	}
	for _, it := range t.rows(n.OnTime, onTime) {
		out = t.appendAll(out, oracle.Apply(n, plain(it), nil), it)
	}
	if n.TimeCol < 0 {
		return out
	}
	for _, it := range t.rows(n.Late, late) {
		out = t.appendAll(out, oracle.Apply(n, nil, plain(it)), it)
	}
	return out
}

func (t *tracer) aggregate(n *plan.Aggregate, conds []cond) (out []*item) {
	below := mapped(onGroups(conds, firstColumns(len(n.GroupBy))), func(i int) int {
		return n.GroupBy[i]
	})
	groups, keys := groupBy(merge(t.rows(n.Input, below)), n.GroupBy)
	if len(n.GroupBy) == 0 {
		keys = []string{""} // this group exists even without rows
	}
	for _, k := range keys {
		out = t.appendAll(out, oracle.Apply(n, plain(groups[k]...)), groups[k]...)
	}
	return out
}

func (t *tracer) setOp(n *plan.SetOp, conds []cond) (out []*item) {
	all := firstColumns(plan.Width(n))
	conds = onGroups(conds, all)
	left, keys := groupBy(merge(t.rows(n.Left, conds)), all)
	right, _ := groupBy(merge(t.rows(n.Right, conds)), all)
	for _, k := range keys {
		rows := oracle.Apply(n, plain(left[k]...), plain(right[k]...))
		out = t.appendAll(out, rows, slices.Concat(left[k], right[k])...)
	}
	return out
}
