package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// legacyProctimeTies breaks ties by the order of arrival in the windows whose last sort key is
// processing time. All rows of a block share that time, so Flink's deduplication would otherwise
// keep the row with the least values instead of the first or the last.
func (b *binder) legacyProctimeTies(blk *block) {
	if b.rules.Has(legacy.TiesIgnoreArrival) || blk.isGrouped() {
		return
	}
	for i := range blk.overs.calls {
		call := &blk.overs.calls[i]
		spec := blk.overs.specs[call.spec]
		if len(spec.order) == 0 || !ignoresPeers(call) {
			continue
		}
		key := spec.order[len(spec.order)-1]
		time, ok := key.expr.(expr.Column)
		if !ok || time.T.Kind != value.TimestampTZ || time.Index >= plan.Width(blk.in) {
			continue
		}
		in, col := b.withArrival(blk.in, time.Index)
		if in == nil {
			continue
		}
		blk.in, key.expr = in, ColumnAt(col, Int8Type)
		spec.order = append(slices.Clip(spec.order), key)
		if call.spec = blk.overs.spec(spec); len(call.agg.order) > 0 {
			call.agg.order = append(slices.Clip(call.agg.order), key)
		}
	}
}

// ignoresPeers reports whether a call depends only on the sequence of the rows, and not on which of
// them tie.
func ignoresPeers(c *windowCall) bool {
	switch c.name {
	case "row_number", "ntile", "lag", "lead":
		return true
	case "rank", "dense_rank", "percent_rank", "cume_dist":
		return false
	}
	f := c.frame
	return f.Mode == plan.FrameRows && f.Exclude != plan.ExcludeGroup && f.Exclude != plan.ExcludeTies
}

// withArrival returns n with a column that has the offset or row number of the row whose processing
// time is in column time, and the index of that column. It returns nil for any other time.
func (b *binder) withArrival(n plan.Node, time int) (_ plan.Node, col int) {
	switch n := n.(type) {
	case *plan.Scan:
		return b.scanWithArrival(n, time)
	case *plan.Join:
		return b.joinWithArrival(n, time)
	case *plan.Filter:
		if in, col := b.withArrival(n.Input, time); in != nil {
			return n.With([]plan.Node{in}), col
		}
	case *plan.Project:
		b.Pay(len(n.Exprs))
		if c, ok := n.Exprs[time].(expr.Column); ok {
			if in, col := b.withArrival(n.Input, c.Index); in != nil {
				return passing(n, in, col)
			}
		}
	}
	return nil, 0
}

func (b *binder) scanWithArrival(s *plan.Scan, time int) (plan.Node, int) {
	r := b.catalog.ByID(s.Relation)
	if r == nil || r.Version != s.Version || !b.isProctime(r, s.Columns[time]) {
		return nil, 0
	}
	b.Pay(columnTicks * len(r.Columns))
	all := ScanOf(r)
	if len(all.Key) != 1 || !all.Fields[all.Key[0]].Hidden {
		return nil, 0
	}
	if col := slices.Index(s.Columns, all.Key[0]); col >= 0 {
		return s, col
	}
	// The stored plan of a plain view has only the columns that it reads.
	wide, p := *s, projectFirst(s, len(s.Columns))
	wide.Columns, wide.Fields, wide.Key, wide.Frozen = all.Columns, all.Fields, all.Key, nil
	for i, col := range s.Columns {
		if p.Exprs[i] = ColumnAt(col, s.Fields[i].Type); slices.Contains(s.Frozen, i) {
			wide.Frozen = append(wide.Frozen, col)
		}
	}
	return passing(p, &wide, all.Key[0])
}

func (b *binder) joinWithArrival(j *plan.Join, time int) (plan.Node, int) {
	b.Pay(2 + b.numRelations/4)
	out, first := *j, 0
	side := &out.Left
	if left := plan.Width(j.Left); time >= left {
		side, first = &out.Right, left
	}
	in, col := b.withArrival(*side, time-first)
	if in == nil {
		return nil, 0
	}
	if col < plan.Width(*side) {
		return j, first + col
	}
	// The new column shifts those behind it, so a projection restores their positions.
	shifted := func(i int) int {
		if i >= first+col {
			return i + 1
		}
		return i
	}
	if *side = in; j.Residual != nil {
		b.PayExpr(j.Residual)
		out.Residual = expr.Remap(j.Residual, shifted)
	}
	b.PayPlan(j)
	p := projectFirst(j, plan.Width(j))
	for i, e := range p.Exprs {
		p.Exprs[i] = expr.Remap(e, shifted)
	}
	return passing(p, &out, first+col)
}

// passing returns a copy of p over in that outputs the bigint column col, and the index of that
// output.
func passing(p *plan.Project, in plan.Node, col int) (plan.Node, int) {
	out := *p
	out.Input = in
	for i, e := range p.Exprs {
		if c, ok := e.(expr.Column); ok && c.Index == col {
			return &out, i
		}
	}
	out.Exprs = append(slices.Clip(p.Exprs), ColumnAt(col, Int8Type))
	out.Names = append(slices.Clip(p.Names), unusedName("arrival", p.Names))
	out.Hide = append(make([]bool, len(p.Exprs)), true)
	copy(out.Hide, p.Hide)
	return &out, len(p.Exprs)
}

// isProctime reports whether a column of r's row space is weir_time, or was declared AS PROCTIME().
func (b *binder) isProctime(r *catalog.Relation, col int) bool {
	if r.Kind == catalog.OnTime {
		r = b.catalog.ByID(r.Of)
	}
	switch {
	case r == nil:
		return false
	case col >= len(r.Columns):
		return r.Kind == catalog.Stream && col == len(r.Columns)+catalog.HiddenTime
	}
	code := r.Columns[col].Default
	return len(code) > 0 && isProctime(b.storedExpr(code))
}
