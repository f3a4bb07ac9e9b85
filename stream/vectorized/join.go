package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// joinSupported reports whether the executor can evaluate a join.
func joinSupported(n *plan.Join) bool {
	if n.Band != nil || n.Kind == plan.FullJoin || n.Residual != nil && n.Kind != plan.InnerJoin {
		return false
	}
	l, r := n.Left.Schema(), n.Right.Schema()
	for i, k := range n.LeftKeys {
		if l[k].Type.Kind != r[n.RightKeys[i]].Type.Kind {
			return false
		}
	}
	return true
}

// hashJoin holds the build side of a hash join while the chunks of the probe side stream past.
type hashJoin struct {
	*execution
	kind    plan.JoinKind
	left    bool // the build side is the left input
	keys    *dictionary
	cols    []column // bytes is the length of the longest value
	nullRow int32    // for a left join, the index of a row of NULLs after the real rows
	// The rows with key k are rows[starts[k]:starts[k+1]].
	starts, rows []int32
	visit        func(*chunk)

	probeRows, buildRows []int32 // the buffered pairs: probe rows and build rows
	some                 selection
	out                  chunk
}

// join pushes the rows of a join that satisfy pred, which may be nil, to visit.
func (s *execution) join(n *plan.Join, pred expr.Expr, visit func(*chunk)) {
	h := &hashJoin{execution: s, kind: n.Kind, visit: visit}
	build, buildKeys, probe, probeKeys := n.Right, n.RightKeys, n.Left, n.LeftKeys
	if h.left = n.Kind == plan.InnerJoin && s.size(n.Left) < s.size(n.Right); h.left {
		build, buildKeys, probe, probeKeys = probe, probeKeys, build, buildKeys
	}
	rows, at := s.all(build), len(probe.Schema())
	if h.left {
		at = 0
	}
	// The single row of a scalar subquery is joined to every row, so conditions can treat its values
	// as constants.
	single := rows.Len == 1 && len(buildKeys) == 0 && !n.Kind.Half()
	for _, cond := range []expr.Expr{pred, n.Residual} {
		if cond == nil {
			continue
		}
		if single {
			cond = s.substitute(cond, at, rows.Row(0))
		}
		h.visit = s.bounded(s.filter(cond, h.visit))
	}
	h.build(rows, buildKeys)
	h.probeRows, h.buildRows = make([]int32, chunkRows), make([]int32, chunkRows)
	s.each(probe, func(c *chunk) {
		if single {
			h.put(c, h.buildRows[:c.n]) // all indexes are 0
			return
		}
		switch of := h.keys.number(c, probeKeys); {
		case n.Kind.Half():
			h.semi(c, of)
		case len(h.rows) == h.keys.count() && len(probeKeys) > 0:
			h.unique(c, of)
		default:
			h.pairs(c, of)
		}
	})
}

// substitute replaces the columns from index at onwards with the values of row, and folds constant
// calls. A call that fails is left unfolded, so that it fails only if a row reaches it.
func (s *execution) substitute(e expr.Expr, at int, row []value.Datum) expr.Expr {
	varies := func(e expr.Expr) bool {
		_, constant := e.(expr.Const)
		return !constant
	}
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(expr.Column); ok && at <= c.Index && c.Index < at+len(row) {
			return expr.Const{D: row[c.Index-at], T: c.T}
		}
		if c, ok := e.(*expr.Call); ok && !slices.ContainsFunc(c.Args, varies) {
			if d, err := expr.EvalRow(c, nil, s.ctx.Env); err == nil {
				return expr.Const{D: d, T: c.T}
			}
		}
		return e
	})
}

func (h *hashJoin) build(b *batch.Batch, keys []int) {
	h.keys = newDictionary(len(keys))
	var of []int32
	if b.Len > 0 {
		all := &chunk{n: b.Len}
		for _, v := range b.Cols {
			all.cols = append(all.cols, fullColumn(v))
		}
		of = h.keys.number(all, keys)
	}
	h.keys.close()
	h.starts, h.rows = make([]int32, h.keys.count()+1), make([]int32, b.Len)
	for _, k := range of {
		h.starts[k]++
	}
	for k := 1; k < len(h.starts); k++ {
		h.starts[k] += h.starts[k-1]
	}
	for i, k := range slices.Backward(of) {
		h.starts[k]--
		h.rows[h.starts[k]] = int32(i)
	}
	h.nullRow = int32(b.Len)
	for _, v := range b.Cols {
		if h.kind == plan.LeftJoin {
			more := value.NewVec(v.Type, b.Len+1)
			more.AppendVec(v)
			more.AppendNull()
			v = more
		}
		h.cols = append(h.cols, column{vec: v, bytes: longest(v), fixed: true})
	}
	h.ctx.Held += h.keys.size() + 4*int64(len(h.starts)+2*len(h.rows))
	h.ctx.CheckInterrupt()
}

func longest(v *value.Vec) int64 {
	most := uint32(0)
	for i := 1; i < len(v.Offs); i++ {
		most = max(most, v.Offs[i]-v.Offs[i-1])
	}
	return int64(most)
}

// semi implements a semi or anti join: it passes on the rows of a chunk that have a match, or those
// that have none.
func (h *hashJoin) semi(c *chunk, of []int32) {
	n, anti := 0, h.kind == plan.AntiJoin
	for i, k := range of {
		if h.probeRows[n] = int32(i); (k == absent || len(h.rows) == 0) == anti {
			n++
		}
	}
	h.some.visit(c, h.probeRows[:n], h.visit)
}

// unique is the fast path of pairs for unique build keys, where the number of a key is also the
// index of its row.
func (h *hashJoin) unique(c *chunk, of []int32) {
	switch {
	case !slices.Contains(of, absent):
	case h.kind == plan.LeftJoin:
		for i, k := range of {
			if k == absent {
				of[i] = h.nullRow
			}
		}
	default:
		n := 0
		for i, k := range of {
			if h.probeRows[n], of[n] = int32(i), k; k != absent {
				n++
			}
		}
		if n == 0 {
			return
		}
		c, of = h.some.of(c, h.probeRows[:n]), of[:n]
	}
	h.put(c, of)
}

// pairs emits each row of a chunk with each of its matches.
func (h *hashJoin) pairs(c *chunk, of []int32) {
	n, unmatched := 0, []int32{h.nullRow}
	for i, k := range of {
		var matches []int32
		if k != absent {
			matches = h.rows[h.starts[k]:h.starts[k+1]]
		}
		if len(matches) == 0 && h.kind == plan.LeftJoin {
			matches = unmatched
		}
		for _, m := range matches {
			if h.probeRows[n], h.buildRows[n], n = int32(i), m, n+1; n == chunkRows {
				h.flush(c, n)
				n = 0
			}
		}
	}
	if n > 0 {
		h.flush(c, n)
	}
}

// flush emits the n buffered pairs.
func (h *hashJoin) flush(c *chunk, n int) {
	h.ctx.CheckInterrupt()
	c = h.some.of(c, h.probeRows[:n])
	for i := range c.cols {
		if col := &c.cols[i]; col.bytes > 0 { // values may be repeated, so recompute the size
			col.bytes = 0
			for _, at := range col.at {
				col.bytes += int64(col.vec.Offs[at+1] - col.vec.Offs[at])
			}
		}
	}
	h.put(c, h.buildRows[:n])
}

// put emits each row of a chunk together with the corresponding row of the build side.
func (h *hashJoin) put(c *chunk, build []int32) {
	cols := h.out.cols[:0]
	if !h.left {
		cols = append(cols, c.cols...)
	}
	for _, col := range h.cols {
		col.at, col.bytes = build, col.bytes*int64(c.n)
		cols = append(cols, col)
	}
	if h.left {
		cols = append(cols, c.cols...)
	}
	h.out = chunk{c.n, cols}
	h.visit(&h.out)
}
