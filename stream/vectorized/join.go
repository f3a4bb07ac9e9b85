package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/operator/join"
	"weir/stream/plan"
	"weir/stream/value"
)

// joinRowBytes is the memory that a hash table takes for each row, in addition to its values.
const joinRowBytes = 48

// hashJoin is a join while it runs. Either input may be the build side, whatever the kind.
type hashJoin struct {
	*execution
	node         *plan.Join
	build, probe joinSide
	buildsLeft   bool
	overlaps     []*plan.Overlap // see overlapsOf
	out          *stage
	probers      []*prober
}

type joinSide struct {
	node  plan.Node
	types []value.Type
	keys  []int
	// tracked is set if the join needs to know which rows of this side have a match.
	tracked bool
}

// withCondition returns an inner join without keys that also tests the filter above it, or nil. A
// bound that can fail, such as low + 10, is only there.
func withCondition(f *plan.Filter) *plan.Join {
	n, ok := f.Input.(*plan.Join)
	if !ok || n.Kind != plan.InnerJoin || len(n.LeftKeys) > 0 || overlapsOf(n) != nil {
		return nil
	}
	both := *n
	both.Residual = &expr.And{Args: append(n.Scalars(), plan.Conjuncts(f.Pred)...)}
	if overlapsOf(&both) == nil {
		return nil
	}
	return &both
}

func (x *execution) join(n *plan.Join, only []restriction, out *stage) {
	if n.Band != nil { // a hash join would compare all pairs of a key
		x.partitioned(n, out)
		return
	}
	left := joinSide{n.Left, plan.Types(n.Left.Schema()), n.LeftKeys, n.Kind != plan.InnerJoin}
	right := joinSide{n.Right, plan.Types(n.Right.Schema()), n.RightKeys, n.Kind == plan.FullJoin}
	h := &hashJoin{
		execution: x, node: n, build: right, probe: left, out: out, overlaps: overlapsOf(n),
		probers: make([]*prober, len(x.workers)),
	}
	probeOnly, buildOnly := splitRestrictions(n, len(left.types), only)
	if h.buildsLeft = x.estimate.Rows(n.Left) < x.estimate.Rows(n.Right); h.buildsLeft {
		h.build, h.probe, buildOnly, probeOnly = left, right, probeOnly, buildOnly
	}
	rows := x.materialize(h.build.node, buildOnly)
	defer rows.close()
	if rows.rows == 0 && !h.keepsUnmatched(&h.probe) {
		return
	}
	if rows.rows == 1 && len(n.LeftKeys) == 0 && n.Kind == plan.InnerJoin {
		h.joinSingleRow(rows.block(0), probeOnly)
		return
	}
	filters := account{x: x}
	defer filters.set(0)
	for i := 0; i < len(n.LeftKeys) && !h.keepsUnmatched(&h.probe); i++ {
		r, bytes := x.restrictionOf(rows, h.build.keys[i])
		r.column = h.probe.keys[i]
		probeOnly = append(probeOnly, r)
		filters.set(filters.bytes + bytes)
	}
	h.run(rows, func(out *stage) { x.produce(h.probe.node, probeOnly, out) })
}

// splitRestrictions returns the restrictions that apply to each input of a join. One on a key
// applies to the other side's key too.
func splitRestrictions(n *plan.Join, width int, only []restriction) (left, right []restriction) {
	if n.Kind == plan.FullJoin {
		return nil, nil
	}
	across := func(from, to []int) func(int) (int, bool) {
		return func(c int) (int, bool) {
			if i := slices.Index(from, c); i >= 0 {
				return to[i], true
			}
			return 0, false
		}
	}
	left = remap(only, func(c int) (int, bool) { return c, c < width })
	if n.Kind == plan.InnerJoin {
		right = remap(only, func(c int) (int, bool) { return c - width, c >= width })
	}
	return slices.Concat(left, remap(right, across(n.RightKeys, n.LeftKeys))),
		slices.Concat(right, remap(left, across(n.LeftKeys, n.RightKeys)))
}

// keepsUnmatched reports whether the join emits the rows of a side that have no match.
func (h *hashJoin) keepsUnmatched(s *joinSide) bool {
	return s.tracked && h.node.Kind != plan.SemiJoin
}

func tableBytes(s *spool) int64 { return s.bytes + joinRowBytes*s.rows }

// run joins the build side with the rows that probe pushes.
func (h *hashJoin) run(build *spool, probe func(out *stage)) {
	if tableBytes(build) <= h.available(build.memory.bytes) {
		t := h.newTable(h.worker(0), build.concat(0, len(build.blocks)))
		defer t.memory.set(0)
		probe(h.stage(func(w *worker) consumer {
			p := h.prober(w)
			return func(c *chunk) { p.join(t, c) }
		}))
		h.prober(h.worker(0)).finish(t)
		return
	}
	builds := h.partitionSpool(build, h.build.keys)
	probes := h.partitionAll(h.probe.types, h.probe.keys, probe)
	h.each(fanout, func(w *worker, i int) { h.joinPartition(w, builds.parts[i], probes.parts[i], 1) })
	builds.close()
	probes.close()
}

// joinPartition joins two spools on one worker, and empties them.
func (h *hashJoin) joinPartition(w *worker, build, probe *spool, level int) {
	defer build.release()
	defer probe.release()
	if build.rows == 0 && !h.keepsUnmatched(&h.probe) ||
		probe.rows == 0 && !h.keepsUnmatched(&h.build) {
		return
	}
	limit := h.available(build.memory.bytes) / int64(len(h.workers))
	if tableBytes(build) <= limit || len(build.blocks) <= 1 || level >= maxLevel ||
		len(h.build.keys) == 0 {
		h.joinInPasses(h.prober(w), build, probe, limit)
		return
	}
	rows := build.rows
	builds, probes := h.partition(build, h.build.keys, level), h.partition(probe, h.probe.keys, level)
	for i, part := range builds.parts {
		next := level + 1
		if part.rows > rows/2 { // one key is too frequent to be divided
			next = maxLevel
		}
		h.joinPartition(w, part, probes.parts[i], next)
	}
	builds.close()
	probes.close()
}

// joinInPasses loads at most limit bytes of the build side at a time, and reads the probe side once
// for each such part (block nested loops).
func (h *hashJoin) joinInPasses(p *prober, build, probe *spool, limit int64) {
	var matched []bool // by probe row, across the passes
	flags := account{x: h.execution}
	defer flags.set(0)
	if h.probe.tracked {
		flags.set(probe.rows)
		matched = make([]bool, probe.rows)
	}
	rowBytes := tableBytes(build)/max(build.rows, 1) + 1
	for lo, last := 0, false; !last; {
		hi := lo
		for rows := 0; hi < len(build.blocks); hi++ {
			if rows += build.blocks[hi].n; hi > lo && int64(rows) > limit/rowBytes {
				break
			}
		}
		t, rest := h.newTable(p.worker, build.concat(lo, hi)), matched
		lo, last = hi, hi == len(build.blocks)
		for i := range probe.blocks {
			h.check()
			h.push(probe.block(i), func(c *chunk) {
				var flags []bool
				if rest != nil {
					flags, rest = rest[:c.n], rest[c.n:]
				}
				if p.match(t, c, flags); last {
					p.emitTracked(&h.probe, c, flags)
				}
			})
		}
		p.finish(t)
		t.memory.set(0)
	}
}

// joinSingleRow joins every probe row to the same row, such as that of a scalar subquery. The
// condition treats its values as constants, so that it can use specialised tests and zone maps.
func (h *hashJoin) joinSingleRow(row *batch.Batch, only []restriction) {
	width := 0
	for _, v := range row.Cols {
		width += column{vec: v}.longest()
	}
	out := h.stage(func(w *worker) consumer {
		p, some, step := h.prober(w), &selection{}, rowsWithin(width)
		emit := func(c *chunk) { p.next(p.pair(c, row.Cols, zeros[:c.n])) }
		return func(c *chunk) {
			for sel := range slices.Chunk(identity[:c.n], step) {
				some.visit(c, sel, emit)
			}
		}
	})
	if h.node.Residual == nil {
		h.produce(h.probe.node, only, out)
		return
	}
	h.filter(h.probe.node, h.substitute(row.Row(0)), join.JoinExpression, only, out)
}

// substitute returns the residual condition over the probe side alone, for one row of the build
// side. It folds constant calls. One that fails is left, so that it fails only if a row reaches it.
func (h *hashJoin) substitute(row []value.Datum) expr.Expr {
	var build, probe []expr.Expr
	for i, t := range h.build.types {
		build = append(build, expr.Const{D: row[i], T: t})
	}
	for i, t := range h.probe.types {
		probe = append(probe, expr.Column{Index: i, T: t})
	}
	if h.buildsLeft {
		build, probe = probe, build
	}
	varies := func(e expr.Expr) bool { return !isConst(e) }
	cond := expr.Substitute(h.node.Residual, append(probe, build...))
	return expr.Rewrite(cond, func(e expr.Expr) expr.Expr {
		c, ok := e.(*expr.Call)
		if ok && c.Fn != volatile.Local && !slices.ContainsFunc(c.Args, varies) {
			if d, err := expr.EvalRow(c, nil, h.worker(0).ctx.Env); err == nil {
				return expr.Const{D: d, T: c.T}
			}
		}
		return e
	})
}
