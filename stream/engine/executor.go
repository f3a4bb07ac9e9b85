package engine

import (
	"cmp"
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/compile"
	"weir/stream/plan"
	"weir/stream/point"
	"weir/stream/state"
)

// Executor identifies a way to evaluate an ad hoc query. All executors return the same rows.
type Executor uint8

// The executors, in order of preference.
const (
	// PointLookup reads one row by its key, or by an integer column of a stream (package point).
	PointLookup Executor = iota + 1
	// Vectorized evaluates scans, joins, aggregates and top-N in one pass (package vectorized).
	Vectorized
	// ChunkedCircuit feeds the largest input of an aggregate to the circuit in cache-sized chunks.
	ChunkedCircuit
	// Circuit evaluates any plan in one step of a new circuit. It is the only executor that runs
	// inside blocks, where work is metered and must be the same on every node.
	Circuit
)

// String returns the name that EXPLAIN prints.
func (x Executor) String() string {
	return [...]string{"none", "point lookup", "vectorized", "chunked circuit", "circuit"}[x]
}

// MinRows returns how many rows a scan must keep after predicate pushdown for the executor to be
// chosen, with the default Env.PartRows. It is 0 if the size of the input does not matter.
func (x Executor) MinRows() int {
	switch x {
	case Vectorized:
		return minChunkRows
	case ChunkedCircuit:
		return 2 * minChunkRows
	}
	return 0
}

// chunkRows is the minimum number of rows in a chunk.
func (env *Env) chunkRows() int { return cmp.Or(env.PartRows, minChunkRows) }

// candidate is a query for which an executor is being chosen.
type candidate struct {
	plan   plan.Node
	prog   *compile.Program  // nil if the plan has not been compiled
	in     map[uint32]*input // nil if the inputs have not been read; they are then assumed to be large
	lookup point.Query       // set when PointLookup is chosen
}

// chooseExecutor returns the preferred executor for a query, considering only those from first on.
// It is the only place that makes this choice, both for execution and for EXPLAIN.
//
// Every executor but Circuit may still decline at run time: a point lookup when several rows
// match or a stream is not cached, and the other two on a scalar error or near a limit. The query
// then falls back to a later one.
func (e *Engine) chooseExecutor(q *candidate, env *Env, first Executor) Executor {
	if env.Budget != nil {
		return Circuit
	}
	switch {
	case first <= PointLookup && env.PointLookups && e.planLookup(q):
		return PointLookup
	case env.Pieces == nil || q.prog == nil:
		return Circuit
	case first <= Vectorized && env.Sweep != nil && e.hasLargeScan(q, env) &&
		env.Sweep.Supports(q.plan):
		return Vectorized
	case first <= ChunkedCircuit && e.hasDominantScan(q, env) && q.prog.Chunkable() &&
		!plan.Draws(q.plan):
		return ChunkedCircuit
	}
	return Circuit
}

// planLookup reports whether a query is a point lookup in the current version of its relation, and
// sets q.lookup.
func (e *Engine) planLookup(q *candidate) (ok bool) {
	if q.lookup, ok = point.Of(q.plan); !ok {
		return false
	}
	r := e.rels[q.lookup.Scan.Relation]
	return r != nil && r.def.Version == q.lookup.Scan.Version
}

// hasLargeScan reports whether a columnar scan of the query keeps at least one chunk of rows.
func (e *Engine) hasLargeScan(q *candidate, env *Env) bool {
	if q.in == nil {
		return e.hasColumnarScan(q, env)
	}
	return slices.ContainsFunc(q.prog.Inputs, func(id uint32) bool {
		return q.in[id].parts != nil && q.in[id].parts.Kept >= env.chunkRows()
	})
}

// hasDominantScan reports whether a columnar scan keeps at least two chunks of rows, and at least
// twice as many rows as all other inputs together.
func (e *Engine) hasDominantScan(q *candidate, env *Env) bool {
	if q.in == nil {
		return e.hasColumnarScan(q, env)
	}
	large, _ := largest(q.prog.Inputs, q.in, env.chunkRows())
	return large != 0
}

// hasColumnarScan reports whether the query would read any of its inputs in column batches.
func (e *Engine) hasColumnarScan(q *candidate, env *Env) bool {
	versions, paths := versionsOf(q.plan), Paths(q.plan, env.Indexes)
	return slices.ContainsFunc(q.prog.Inputs, func(id uint32) bool {
		return e.rels[id] != nil && env.columnar(e.rels[id], versions[id], paths)
	})
}

// Executors returns the preferred executor for a query, followed by its fallbacks in the order in
// which they are tried. It reads no rows, so EXPLAIN reveals nothing about them; a query whose
// scans keep fewer than MinRows rows skips that executor.
func (e *Engine) Executors(p plan.Node, env Env) []Executor {
	q := &candidate{plan: p}
	if prog, err := compile.Once(p); err == nil { // otherwise Answer reports the error
		q.prog = prog
	}
	var list []Executor
	for x := Executor(0); x != Circuit; {
		x = e.chooseExecutor(q, &env, x+1)
		list = append(list, x)
		if x == PointLookup && e.rels[q.lookup.Scan.Relation].def.Kind == catalog.Table {
			break // a primary key has at most one row, so the lookup never declines
		}
	}
	return list
}

// Lookup reports whether the preferred executor for a query is the point lookup, and returns the
// argument for LookupStored or LookupStream. It is separate from Answer because a lookup is too
// short to be worth an Env, a compiled circuit or a goroutine that can be cancelled.
func (e *Engine) Lookup(p plan.Node) (point.Query, bool) {
	q := candidate{plan: p}
	x := e.chooseExecutor(&q, &Env{PointLookups: true}, PointLookup)
	return q.lookup, x == PointLookup
}

// LookupStored runs a point lookup in a table or view. It returns nil if the lookup declines.
func (e *Engine) LookupStored(q point.Query, rows state.Reader) *Answer {
	lo, hi := q.Range()
	return lookupAnswer(q, q.Result(e.Decode(q.Scan.Relation, rows, lo, hi)))
}

// LookupStream runs a point lookup in a stream of at most maxRows rows. It returns nil if the
// lookup declines.
func LookupStream(q point.Query, from point.Log, maxRows int64) *Answer {
	return lookupAnswer(q, q.Search(from, maxRows))
}

func lookupAnswer(q point.Query, rows *batch.Batch) *Answer {
	if rows == nil {
		return nil
	}
	a := AnswerOf(q.Schema(), rows)
	a.Executor = PointLookup
	return a
}
