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

// minFilterRows is the smallest chunk whose rows are worth filtering individually.
const minFilterRows = 64

// Scanner collects the part of a relation that a query needs: the columns that its scans read and,
// if there is a single scan below a filter, only the rows that may pass that filter. The executor
// applies the filter again, so it produces the same rows and errors as it would over the entire
// relation.
type Scanner struct {
	Need  []int          // the columns of the row space that chunks must include
	Left  int64          // rows that may still be read; negative once the limit is exceeded
	Parts []*batch.Batch // the retained rows of each chunk
	Kept  int            // total number of rows in Parts
	Err   error          // why a chunk could not be loaded
	Pred  expr.Expr      // the filter's predicate over Need, or nil
	// FastFilter, if set, returns the rows that pass Pred. It may be set only if Pred cannot fail.
	FastFilter func(*batch.Batch) []int32

	ctx    *operator.Context
	space  []value.Type   // the relation's row space
	bounds []access.Bound // columns are indexes into Need
	filter *expr.Program  // compiled Pred; nil if there is none or it is not selective
	sel    []int32
}

// New returns a Scanner for one relation of a plan. space is the relation's row space, and budget
// is the maximum number of rows to read.
func New(
	ctx *operator.Context, p plan.Node, relation uint32, space []value.Type, budget int64,
) *Scanner {
	r, scans := &Scanner{ctx: ctx, space: space, Left: budget}, 0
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
		r.filter, _ = expr.Compile(pred) // cannot fail: the circuit has already compiled it
		r.Pred, r.bounds = pred, access.Bounds(p, relation)
	}
	return r
}

// Of returns a completed Scanner that holds the given rows, which are in the row space of a
// relation and may be nil.
func Of(rows *batch.Batch) *Scanner {
	r := &Scanner{}
	if rows != nil {
		r.Parts, r.Kept = []*batch.Batch{rows}, rows.Len
		for i := range rows.Cols {
			r.Need = append(r.Need, i)
		}
	}
	return r
}

// Take processes a chunk, and reports whether the scan may continue.
func (r *Scanner) Take(c Chunk) bool {
	r.ctx.CheckInterrupt()
	b, err := c.Load(r.Need)
	if r.Err = err; err != nil {
		return false
	}
	if r.Left -= int64(b.Len); r.Left < 0 {
		return false
	}
	for _, bound := range r.bounds {
		if in, ok := c.Range(r.Need[bound.Column]); ok && b.Cols[bound.Column].Nulls == nil &&
			(in.To < bound.From || in.From > bound.To) {
			return true
		}
	}
	if b.Len >= minFilterRows {
		if b = r.within(b); b == nil {
			return true
		}
	}
	if r.filter != nil && b.Len >= minFilterRows {
		if sel, ok := r.passing(b); ok && len(sel) <= b.Len/2 {
			b = b.Select(sel)
		} else if len(r.Parts) == 0 {
			r.filter = nil
		}
	}
	r.Parts, r.Kept = append(r.Parts, b), r.Kept+b.Len
	return true
}

// passing returns the rows that pass the filter. ok is false if the filter fails for any row.
func (r *Scanner) passing(b *batch.Batch) (sel []int32, ok bool) {
	if r.FastFilter != nil {
		return r.FastFilter(b), true
	}
	sel, errs := r.filter.Filter(b, r.ctx.Env)
	return sel, len(errs) == 0
}

// within drops the rows that are outside the bounds, if they are the majority. It returns nil if
// all rows are outside.
func (r *Scanner) within(b *batch.Batch) *batch.Batch {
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
			// branch-free, since the outcome is unpredictable
			_, outside := bits.Sub64(width, uint64(x-bound.From), 0)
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

// Rows concatenates some of r.Parts into a batch in the relation's row space. Columns that no scan
// reads are empty.
func (r *Scanner) Rows(pieces []*batch.Batch) *batch.Batch {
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
