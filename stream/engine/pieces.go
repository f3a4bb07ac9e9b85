package engine

import (
	"math/bits"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// Pieces reads some columns of a relation's row space, some thousand rows at a time, until visit
// says no. Pieces are shared, and must stay as they are.
type Pieces interface {
	// Stored visits the rows with lo <= key < hi.
	Stored(relation uint32, lo, hi []byte, need []int, visit func(*batch.Batch) bool)
	// Logged visits the rows at some offsets, and perhaps some around them.
	Logged(relation uint32, at access.Interval, need []int, visit func(*batch.Batch) bool) error
}

// Decode reads the rows of a stored relation with lo <= key < hi.
func (e *Engine) Decode(relation uint32, from state.Reader, lo, hi []byte) *batch.Batch {
	r := e.rels[relation]
	b := batch.NewBuilder(r.types, 0)
	from.Scan(lo, hi, func(_, entry []byte) bool {
		r.add(b, entry)
		return true
	})
	rows := b.Batch()
	if !slices.ContainsFunc(rows.Weights, func(w int64) bool { return w != 1 }) {
		rows.Weights = nil
	}
	return rows
}

// sieveRows is from how many rows on a piece is filtered before it joins the others.
const sieveRows = 64

// reading collects what a query needs of a relation: the columns of its scans, and, if there is one
// scan under a filter, only rows that the filter may pass. The circuit judges these again, so it
// gives the rows and the errors that it gives over the whole relation.
type reading struct {
	ctx    *operator.Context
	space  []value.Type // the relation's row space
	need   []int
	bounds []access.Bound // over need
	sel    []int32
	filter *expr.Program // over need; nil: none, or one that passes most rows
	left   int64         // rows that may still be read
	parts  []*batch.Batch
	kept   int // rows in parts
}

func newReading(ctx *operator.Context, p plan.Node, of *relation, budget int64) *reading {
	r, relation, scans := &reading{ctx: ctx, space: of.types, left: budget}, of.def.ID, 0
	var pred expr.Expr
	plan.Walk(p, func(n plan.Node) {
		if f, ok := n.(*plan.Filter); ok {
			if s, ok := f.Input.(*plan.Scan); ok && s.Relation == relation {
				pred = f.Pred
			}
		}
		if s, ok := n.(*plan.Scan); ok && s.Relation == relation {
			r.need, scans = append(r.need, s.Columns...), scans+1
		}
	})
	if scans > 1 {
		slices.Sort(r.need)
		r.need = slices.Compact(r.need)
	} else if pred != nil && !expr.Draws(pred) {
		r.filter, _ = expr.Compile(pred) // the circuit has compiled it
		r.bounds = access.Bounds(p, relation)
	}
	return r
}

// take takes a piece, and reports whether more may be read.
func (r *reading) take(b *batch.Batch) bool {
	r.ctx.CheckInterrupt()
	if r.left -= int64(b.Len); r.left < 0 {
		return false
	}
	if b.Len >= sieveRows {
		if b = r.within(b); b == nil {
			return true
		}
	}
	if r.filter != nil && b.Len >= sieveRows {
		if sel, errs := r.filter.Filter(b, r.ctx.Env); len(errs) == 0 && len(sel) <= b.Len/2 {
			b = b.Select(sel)
		} else if len(r.parts) == 0 {
			r.filter = nil
		}
	}
	r.parts, r.kept = append(r.parts, b), r.kept+b.Len
	return true
}

// within leaves out rows that lie outside the bounds, where that is most of them; nil if all do.
func (r *reading) within(b *batch.Batch) *batch.Batch {
	for _, bound := range r.bounds {
		col := b.Cols[bound.Column]
		if col.Nulls != nil {
			continue
		}
		if bound.From > bound.To {
			return nil
		}
		r.sel = operator.Resize(r.sel, b.Len)
		sel, n, width := r.sel, 0, uint64(bound.To-bound.From)
		for i, x := range col.Ints[:b.Len] {
			_, outside := bits.Sub64(width, uint64(x-bound.From), 0) // a branch would be guessed wrong
			sel[n], n = int32(i), n+1-int(outside)
		}
		if n == 0 {
			return nil
		}
		if n <= b.Len/2 {
			b = b.Select(sel[:n])
		}
	}
	return b
}

// rows are some pieces in the row space of the relation. Columns that no scan reads have no values.
func (r *reading) rows(pieces []*batch.Batch) *batch.Batch {
	types := make([]value.Type, len(r.need))
	for i, c := range r.need {
		types[i] = r.space[c]
	}
	all := *batch.Concat(types, pieces...)
	cols := make([]*value.Vec, len(r.space))
	for c, t := range r.space {
		if i := slices.Index(r.need, c); i >= 0 {
			cols[c] = all.Cols[i]
		} else {
			cols[c] = value.NewVec(t, 0)
		}
	}
	all.Cols = cols
	return &all
}

// readPieces reads a relation through Env.Pieces; nil if the query reads little of it, by an index
// or up to a LIMIT.
func readPieces(
	ctx *operator.Context, p plan.Node, r *relation, paths []access.Path, spans []access.Span, env Env,
	budget int64,
) (_ *reading, err error) {
	to := newReading(ctx, p, r, budget)
	if r.def.Stored() {
		paths, _ = pathsOf(paths, r.def.ID)
		if slices.ContainsFunc(paths, func(p access.Path) bool { return p.Index != nil || p.First() }) {
			return nil, nil
		}
		for i := 0; i < len(paths) && to.left >= 0; i++ {
			env.Pieces.Stored(r.def.ID, paths[i].Lo, paths[i].Hi, to.need, to.take)
		}
	} else {
		err = env.Pieces.Logged(r.def.ID, offsets(spans, r.def.ID), to.need, to.take)
	}
	if err == nil && to.left < 0 {
		err = ErrTooManyRows
	}
	return to, err
}
