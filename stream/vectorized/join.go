package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

func joinFits(n *plan.Join) bool {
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

// hashed is the side of a join that is kept, while the chunks of the other pass by.
type hashed struct {
	*sweep
	kind  plan.JoinKind
	left  bool // it is the left side
	keys  *numbering
	cols  []column // bytes is that of the longest value
	alone int32    // of a left join: a row of NULLs, behind the others
	// The rows with key k are rows[starts[k]:starts[k+1]].
	starts, rows []int32
	visit        func(*chunk)

	passing, kept []int32 // the pairs in hand
	some          selection
	out           chunk
}

// join gives the rows of a join that pass a condition, which may be nil.
func (s *sweep) join(n *plan.Join, pred expr.Expr, visit func(*chunk)) {
	h := &hashed{sweep: s, kind: n.Kind, visit: visit}
	kept, keptKeys, passing, passingKeys := n.Right, n.RightKeys, n.Left, n.LeftKeys
	if h.left = n.Kind == plan.InnerJoin && s.size(n.Left) < s.size(n.Right); h.left {
		kept, keptKeys, passing, passingKeys = passing, passingKeys, kept, keptKeys
	}
	rows, at := s.all(kept), len(passing.Schema())
	if h.left {
		at = 0
	}
	// The row of a scalar subquery stands beside all others: conditions take it as constants.
	single := rows.Len == 1 && len(keptKeys) == 0 && !n.Kind.Half()
	for _, cond := range []expr.Expr{pred, n.Residual} {
		if cond == nil {
			continue
		}
		if single {
			cond = s.knowing(cond, at, rows.Row(0))
		}
		h.visit = s.bounded(s.filter(cond, h.visit))
	}
	h.build(rows, keptKeys)
	h.passing, h.kept = make([]int32, chunkRows), make([]int32, chunkRows)
	s.each(passing, func(c *chunk) {
		if single {
			h.put(c, h.kept[:c.n]) // all zero
			return
		}
		switch of := h.keys.number(c, passingKeys); {
		case n.Kind.Half():
			h.half(c, of)
		case len(h.rows) == h.keys.count() && len(passingKeys) > 0:
			h.unique(c, of)
		default:
			h.pairs(c, of)
		}
	})
}

// knowing is an expression in which the columns from at on have the values of a row. What fails
// stays: it is to fail when a row reaches it.
func (s *sweep) knowing(e expr.Expr, at int, row []value.Datum) expr.Expr {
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

func (h *hashed) build(b *batch.Batch, keys []int) {
	h.keys = newNumbering(len(keys))
	var of []int32
	if b.Len > 0 {
		all := &chunk{n: b.Len}
		for _, v := range b.Cols {
			all.cols = append(all.cols, whole(v))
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
	h.alone = int32(b.Len)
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

// half passes the rows of a chunk that have a match, or those that have none.
func (h *hashed) half(c *chunk, of []int32) {
	n, anti := 0, h.kind == plan.AntiJoin
	for i, k := range of {
		if h.passing[n] = int32(i); (k == absent || len(h.rows) == 0) == anti {
			n++
		}
	}
	h.some.visit(c, h.passing[:n], h.visit)
}

// unique is pairs where each key has one row, whose place is then the number of the key.
func (h *hashed) unique(c *chunk, of []int32) {
	switch {
	case !slices.Contains(of, absent):
	case h.kind == plan.LeftJoin:
		for i, k := range of {
			if k == absent {
				of[i] = h.alone
			}
		}
	default:
		n := 0
		for i, k := range of {
			if h.passing[n], of[n] = int32(i), k; k != absent {
				n++
			}
		}
		if n == 0 {
			return
		}
		c, of = h.some.of(c, h.passing[:n]), of[:n]
	}
	h.put(c, of)
}

// pairs puts out each row of a chunk with each of its matches.
func (h *hashed) pairs(c *chunk, of []int32) {
	n, alone := 0, []int32{h.alone}
	for i, k := range of {
		var matches []int32
		if k != absent {
			matches = h.rows[h.starts[k]:h.starts[k+1]]
		}
		if len(matches) == 0 && h.kind == plan.LeftJoin {
			matches = alone
		}
		for _, m := range matches {
			if h.passing[n], h.kept[n], n = int32(i), m, n+1; n == chunkRows {
				h.flush(c, n)
				n = 0
			}
		}
	}
	if n > 0 {
		h.flush(c, n)
	}
}

// flush puts out the n pairs in hand.
func (h *hashed) flush(c *chunk, n int) {
	h.ctx.CheckInterrupt()
	c = h.some.of(c, h.passing[:n])
	for i := range c.cols {
		if col := &c.cols[i]; col.bytes > 0 { // its values may come several times
			col.bytes = 0
			for _, at := range col.at {
				col.bytes += int64(col.vec.Offs[at+1] - col.vec.Offs[at])
			}
		}
	}
	h.put(c, h.kept[:n])
}

// put puts out the rows of a chunk, each beside a row of the kept side.
func (h *hashed) put(c *chunk, kept []int32) {
	cols := h.out.cols[:0]
	if !h.left {
		cols = append(cols, c.cols...)
	}
	for _, col := range h.cols {
		col.at, col.bytes = kept, col.bytes*int64(c.n)
		cols = append(cols, col)
	}
	if h.left {
		cols = append(cols, c.cols...)
	}
	h.out = chunk{c.n, cols}
	h.visit(&h.out)
}
