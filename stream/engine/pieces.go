package engine

import (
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
	need   []int
	filter *expr.Program // over need; nil: none, or one that passes most rows
	left   int64         // rows that may still be read
	parts  []*batch.Batch
}

func newReading(ctx *operator.Context, p plan.Node, relation uint32, budget int64) *reading {
	r, scans := &reading{ctx: ctx, left: budget}, 0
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
	}
	return r
}

// take takes a piece, and reports whether more may be read.
func (r *reading) take(b *batch.Batch) bool {
	r.ctx.CheckInterrupt()
	if r.left -= int64(b.Len); r.left < 0 {
		return false
	}
	if r.filter != nil && b.Len >= sieveRows {
		if sel, errs := r.filter.Filter(b, r.ctx.Env); len(errs) == 0 && len(sel) <= b.Len/2 {
			b = b.Select(sel)
		} else if len(r.parts) == 0 {
			r.filter = nil
		}
	}
	r.parts = append(r.parts, b)
	return true
}

// rows are all pieces in the row space of the relation. Columns that no scan reads have no values.
func (r *reading) rows(space []value.Type) *batch.Batch {
	types := make([]value.Type, len(r.need))
	for i, c := range r.need {
		types[i] = space[c]
	}
	all := *batch.Concat(types, r.parts...)
	cols := make([]*value.Vec, len(space))
	for c, t := range space {
		if cols[c] = value.NewVec(t, 0); slices.Contains(r.need, c) {
			cols[c] = all.Cols[slices.Index(r.need, c)]
		}
	}
	all.Cols = cols
	return &all
}

// readPieces reads a relation through Env.Pieces; ok is false if the query reads little of it, by
// an index or up to a LIMIT. read is how many rows it has looked at.
func (e *Engine) readPieces(
	ctx *operator.Context, p plan.Node, r *relation, paths []access.Path, spans []access.Span, env Env,
	budget int64,
) (rows *batch.Batch, read int64, ok bool, err error) {
	to := newReading(ctx, p, r.def.ID, budget)
	if r.def.Stored() {
		paths, _ = pathsOf(paths, r.def.ID)
		if slices.ContainsFunc(paths, func(p access.Path) bool { return p.Index != nil || p.First() }) {
			return nil, 0, false, nil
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
	if err != nil {
		return nil, 0, true, err
	}
	return to.rows(r.types), budget - to.left, true, nil
}
