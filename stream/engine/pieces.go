package engine

import (
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/zonemap"
)

// Pieces reads some columns of a relation's row space, some thousand rows at a time, until visit
// says no.
type Pieces interface {
	// Stored visits the rows with lo <= key < hi.
	Stored(relation uint32, lo, hi []byte, need []int, visit func(zonemap.Piece) bool)
	// Logged visits the rows at some offsets, and perhaps some around them.
	Logged(relation uint32, at access.Interval, need []int, visit func(zonemap.Piece) bool) error
}

// Sweep is a faster way through Pieces for the usual queries.
type Sweep interface {
	// Supports reports whether Rows can evaluate a plan. Rows is called for no other.
	Supports(p plan.Node) bool
	// Rows gives the rows of a plan below its Sort, or those that the Sort can pick, from what was
	// read of each relation. It says no to whatever the circuit might not answer without an error.
	Rows(ctx *operator.Context, p plan.Node, read func(relation uint32) *zonemap.Reading) (
		rows *batch.Batch, ok bool)
	// Filter returns what lists the rows that pass a predicate which cannot fail, or nil.
	Filter(pred expr.Expr) func(*batch.Batch) []int32
}

// sweep runs the vectorized executor.
func (env *Env) sweep(
	ctx *operator.Context, p plan.Node, in map[uint32]*input,
) (*batch.Batch, bool) {
	return env.Sweep.Rows(ctx, p, func(id uint32) *zonemap.Reading {
		if in[id].parts == nil {
			return zonemap.Of(in[id].delta.Rows)
		}
		return in[id].parts
	})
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

// columnar reports whether a query reads a relation in column batches through Env.Pieces. It reads
// row by row through an index, up to a LIMIT, under an older schema version, and when profiled.
func (env *Env) columnar(r *relation, version uint32, paths []access.Path) bool {
	if env.Pieces == nil || env.observe != nil || columnsSince(r.def, version) != nil {
		return false
	}
	if !r.def.Stored() {
		return true
	}
	paths, _ = pathsOf(paths, r.def.ID)
	return !slices.ContainsFunc(paths, func(p access.Path) bool { return p.Index != nil || p.First() })
}

// readPieces reads a relation through Env.Pieces.
func readPieces(
	ctx *operator.Context, p plan.Node, r *relation, paths []access.Path, spans []access.Span, env Env,
	budget int64,
) (_ *zonemap.Reading, err error) {
	to := zonemap.New(ctx, p, r.def.ID, r.types, budget)
	if env.Sweep != nil && to.Pred != nil {
		to.Quick = env.Sweep.Filter(to.Pred)
	}
	if r.def.Stored() {
		paths, _ = pathsOf(paths, r.def.ID)
		for i := 0; i < len(paths) && to.Left >= 0; i++ {
			env.Pieces.Stored(r.def.ID, paths[i].Lo, paths[i].Hi, to.Need, to.Take)
		}
	} else {
		err = env.Pieces.Logged(r.def.ID, offsets(spans, r.def.ID), to.Need, to.Take)
	}
	if err == nil && to.Left < 0 {
		err = ErrTooManyRows
	}
	return to, err
}
