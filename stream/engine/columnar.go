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

// Pieces is the interface for columnar scans. It lists the chunks of a relation, without decoding
// them, until visit returns false.
type Pieces interface {
	// Stored visits the rows of a table or view with lo <= key < hi, in key order.
	Stored(relation uint32, lo, hi []byte, visit func(zonemap.Chunk) bool)
	// Logged visits the rows of a log whose offsets are in the interval at, in offset order. It may
	// include some neighbouring rows.
	Logged(relation uint32, at access.Interval, visit func(zonemap.Chunk) bool) error
}

// Sweep is the interface of the vectorized executor, which evaluates common queries directly over
// the chunks that Pieces reads.
type Sweep interface {
	// Supports reports whether Rows can evaluate a plan. Rows is called only for supported plans.
	Supports(p plan.Node) bool
	// Rows evaluates a plan, excluding its final Sort, over the scans that read returns. It may omit
	// rows that the Sort's limit would discard. It declines, by returning false, if the circuit might
	// raise an error for the same query.
	Rows(ctx *operator.Context, p plan.Node, read func(relation uint32) *zonemap.Scanner) (
		rows *batch.Batch, ok bool)
	// Filter returns a function that selects the rows that pass pred, which must not be able to fail.
	// It returns nil if there is no fast path for pred.
	Filter(pred expr.Expr) func(*batch.Batch) []int32
}

// runVectorized runs the vectorized executor.
func (env *Env) runVectorized(
	ctx *operator.Context, p plan.Node, in map[uint32]*input,
) (*batch.Batch, bool) {
	return env.Sweep.Rows(ctx, p, func(id uint32) *zonemap.Scanner {
		if in[id].parts == nil {
			return zonemap.Of(in[id].delta.Rows)
		}
		return in[id].parts
	})
}

// Decode reads the rows of a table or view with lo <= key < hi into a batch.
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

// columnar reports whether a query reads a relation in column batches through Env.Pieces. The
// relation is read row by row instead if the query uses an index, stops at a LIMIT, refers to an
// older schema version, or is being profiled.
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

// scanChunks reads a relation through Env.Pieces, with predicate pushdown: chunks whose zone maps
// rule out the query's filters are skipped.
func scanChunks(
	ctx *operator.Context, p plan.Node, r *relation, paths []access.Path, spans []access.Span, env Env,
	budget int64,
) (_ *zonemap.Scanner, err error) {
	to := zonemap.New(ctx, p, r.def.ID, r.types, budget)
	if env.Sweep != nil && to.Pred != nil {
		to.FastFilter = env.Sweep.Filter(to.Pred)
	}
	if r.def.Stored() {
		paths, _ = pathsOf(paths, r.def.ID)
		for i := 0; i < len(paths) && to.Left >= 0 && to.Err == nil; i++ {
			env.Pieces.Stored(r.def.ID, paths[i].Lo, paths[i].Hi, to.Take)
		}
	} else {
		err = env.Pieces.Logged(r.def.ID, offsets(spans, r.def.ID), to.Take)
	}
	if err == nil {
		err = to.Err
	}
	if err == nil && to.Left < 0 {
		err = ErrTooManyRows
	}
	return to, err
}
