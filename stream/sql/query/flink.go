package query

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// orderByArrival breaks ties by the order of arrival in the windows whose last sort key is
// processing time. All rows of a block share that time, so Flink's deduplication would otherwise
// keep the row with the least values instead of the first or the last.
func (b *Binder) orderByArrival(blk *Block) {
	if !b.Options.FlinkSQL || blk.isGrouped() {
		return
	}
	for i := range blk.overs.Calls {
		call := &blk.overs.Calls[i]
		spec := blk.overs.Specs[call.Spec]
		if len(spec.Order) == 0 || !ignoresPeers(call) {
			continue
		}
		key := spec.Order[len(spec.Order)-1]
		time, ok := key.Expr.(expr.Column)
		if !ok || time.T.Kind != value.TimestampTZ || time.Index >= plan.Width(blk.in) {
			continue
		}
		in, col := b.withArrival(blk.in, time.Index)
		if in == nil {
			continue
		}
		blk.in, key.Expr = in, scope.ColumnAt(col, scope.Int8Type)
		spec.Order = append(slices.Clip(spec.Order), key)
		if call.Spec = blk.overs.Spec(spec); len(call.Agg.Order) > 0 {
			call.Agg.Order = append(slices.Clip(call.Agg.Order), key)
		}
	}
}

// ignoresPeers reports whether a call depends only on the sequence of the rows, and not on which of
// them tie.
func ignoresPeers(c *expression.WindowCall) bool {
	switch c.Name {
	case "row_number", "ntile", "lag", "lead":
		return true
	case "rank", "dense_rank", "percent_rank", "cume_dist":
		return false
	}
	f := c.Frame
	return f.Mode == plan.FrameRows && f.Exclude != plan.ExcludeGroup && f.Exclude != plan.ExcludeTies
}

// withArrival returns n with a column that has the offset or row number of the row whose processing
// time is in column time, and the index of that column. It returns nil for any other time.
func (b *Binder) withArrival(n plan.Node, time int) (_ plan.Node, col int) {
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

func (b *Binder) scanWithArrival(s *plan.Scan, time int) (plan.Node, int) {
	r := b.Catalog.ByID(s.Relation)
	if r == nil || r.Version != s.Version || !b.isProctime(r, s.Columns[time]) {
		return nil, 0
	}
	b.Pay(scope.ColumnTicks * len(r.Columns))
	all := scope.ScanOf(r)
	if len(all.Key) != 1 || !all.Fields[all.Key[0]].Hidden {
		return nil, 0
	}
	if col := slices.Index(s.Columns, all.Key[0]); col >= 0 {
		return s, col
	}
	// The stored plan of a plain view has only the columns that it reads.
	wide, p := *s, scope.ProjectFirst(s, len(s.Columns))
	wide.Columns, wide.Fields, wide.Key, wide.Frozen = all.Columns, all.Fields, all.Key, nil
	for i, col := range s.Columns {
		if p.Exprs[i] = scope.ColumnAt(col, s.Fields[i].Type); slices.Contains(s.Frozen, i) {
			wide.Frozen = append(wide.Frozen, col)
		}
	}
	return passing(p, &wide, all.Key[0])
}

func (b *Binder) joinWithArrival(j *plan.Join, time int) (plan.Node, int) {
	b.Pay(2 + b.NumRelations/4)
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
	p := scope.ProjectFirst(j, plan.Width(j))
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
	out.Exprs = append(slices.Clip(p.Exprs), scope.ColumnAt(col, scope.Int8Type))
	out.Names = append(slices.Clip(p.Names), scope.UnusedName("arrival", p.Names))
	out.Hide = append(make([]bool, len(p.Exprs)), true)
	copy(out.Hide, p.Hide)
	return &out, len(p.Exprs)
}

// isProctime reports whether a column of r's row space is weir_time, or was declared AS PROCTIME().
func (b *Binder) isProctime(r *catalog.Relation, col int) bool {
	if r.Kind == catalog.OnTime {
		r = b.Catalog.ByID(r.Of)
	}
	switch {
	case r == nil:
		return false
	case col >= len(r.Columns):
		return r.Kind == catalog.Stream && col == len(r.Columns)+catalog.HiddenTime
	}
	code := r.Columns[col].Default
	return len(code) > 0 && scope.IsProctime(b.StoredExpr(code))
}
