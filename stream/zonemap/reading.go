package zonemap

import (
	"math/bits"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// sieveRows is from how many rows on a piece is filtered before it joins the others.
const sieveRows = 64

// Piece is some thousand rows of a relation. Pieces are shared, and must stay as they are.
type Piece struct {
	Rows *batch.Batch // in the row space; columns that are not needed may be nil
	// Ranges, if set, has for each column of integers or times without NULLs where its values lie.
	Ranges []access.Interval
}

// Reading collects what a query needs of a relation: the columns of its scans, and, if there is one
// scan under a filter, only rows that the filter may pass. The circuit judges these again, so it
// gives the rows and the errors that it gives over the whole relation.
type Reading struct {
	Need  []int          // columns of the row space that pieces must have
	Left  int64          // rows that may still be read; below 0 there were too many
	Parts []*batch.Batch // what was kept of the pieces
	Kept  int            // rows in Parts
	Pred  expr.Expr      // of the filter, over Need; nil: none
	// Quick, if set, lists the rows that pass Pred, which then cannot fail.
	Quick func(*batch.Batch) []int32

	ctx    *operator.Context
	space  []value.Type   // the relation's row space
	bounds []access.Bound // over Need
	filter *expr.Program  // over Need; nil: none, or one that passes most rows
	sel    []int32
}

// New begins to read a relation with a row space for a plan, up to a number of rows.
func New(
	ctx *operator.Context, p plan.Node, relation uint32, space []value.Type, budget int64,
) *Reading {
	r, scans := &Reading{ctx: ctx, space: space, Left: budget}, 0
	var pred expr.Expr
	plan.Walk(p, func(n plan.Node) {
		if f, ok := n.(*plan.Filter); ok {
			if s, ok := f.Input.(*plan.Scan); ok && s.Relation == relation {
				pred = f.Pred
			}
		}
		if s, ok := n.(*plan.Scan); ok && s.Relation == relation {
			r.Need, scans = append(r.Need, s.Columns...), scans+1
		}
	})
	if scans > 1 {
		slices.Sort(r.Need)
		r.Need = slices.Compact(r.Need)
	} else if pred != nil && !expr.Draws(pred) {
		r.filter, _ = expr.Compile(pred) // the circuit has compiled it
		r.Pred, r.bounds = pred, access.Bounds(p, relation)
	}
	return r
}

// Of is a finished reading of rows in the row space of a relation, which may be nil.
func Of(rows *batch.Batch) *Reading {
	r := &Reading{}
	if rows != nil {
		r.Parts, r.Kept = []*batch.Batch{rows}, rows.Len
		for i := range rows.Cols {
			r.Need = append(r.Need, i)
		}
	}
	return r
}

// Take takes a piece, and reports whether more may be read.
func (r *Reading) Take(p Piece) bool {
	r.ctx.CheckInterrupt()
	if r.Left -= int64(p.Rows.Len); r.Left < 0 {
		return false
	}
	for _, bound := range r.bounds {
		if c := r.Need[bound.Column]; p.Ranges != nil && p.Rows.Cols[c].Nulls == nil &&
			(p.Ranges[c].To < bound.From || p.Ranges[c].From > bound.To) {
			return true
		}
	}
	b := p.Rows.Project(r.Need)
	if b.Len >= sieveRows {
		if b = r.within(b); b == nil {
			return true
		}
	}
	if r.filter != nil && b.Len >= sieveRows {
		if sel, ok := r.passing(b); ok && len(sel) <= b.Len/2 {
			b = b.Select(sel)
		} else if len(r.Parts) == 0 {
			r.filter = nil
		}
	}
	r.Parts, r.Kept = append(r.Parts, b), r.Kept+b.Len
	return true
}

// passing lists the rows that pass the filter; not ok if one fails in it.
func (r *Reading) passing(b *batch.Batch) (sel []int32, ok bool) {
	if r.Quick != nil {
		return r.Quick(b), true
	}
	sel, errs := r.filter.Filter(b, r.ctx.Env)
	return sel, len(errs) == 0
}

// within leaves out rows that lie outside the bounds, where that is most of them; nil if all do.
func (r *Reading) within(b *batch.Batch) *batch.Batch {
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

// Rows are some pieces in the row space of the relation. Columns that no scan reads have no values.
func (r *Reading) Rows(pieces []*batch.Batch) *batch.Batch {
	types := make([]value.Type, len(r.Need))
	for i, c := range r.Need {
		types[i] = r.space[c]
	}
	all := *batch.Concat(types, pieces...)
	cols := make([]*value.Vec, len(r.space))
	for c, t := range r.space {
		if i := slices.Index(r.Need, c); i >= 0 {
			cols[c] = all.Cols[i]
		} else {
			cols[c] = value.NewVec(t, 0)
		}
	}
	all.Cols = cols
	return &all
}
