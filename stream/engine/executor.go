package engine

import (
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/point"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Executor identifies a way to evaluate an ad hoc query. All executors return the same rows.
type Executor uint8

// The executors, in order of preference.
const (
	// PointLookup reads one row by its key, an index or an integer column of a stream (package point).
	PointLookup Executor = iota + 1
	// Vectorized evaluates plans in parallel, with bounded memory (package vectorized).
	Vectorized
	// Circuit evaluates any plan in one step of a new circuit. It is the only executor that runs
	// inside blocks, where work is metered and must be the same on every node.
	Circuit
)

// String returns the name that EXPLAIN prints.
func (x Executor) String() string {
	return [...]string{"none", "point lookup", "vectorized", "circuit"}[x]
}

// vectorizes reports whether the vectorized executor evaluates a plan. It derives watermarks
// without reading rows, so it cannot evaluate one in which they depend on the rows.
func (env *Env) vectorizes(p plan.Node) bool {
	can := env.Vectorized != nil && env.Budget == nil
	plan.Walk(p, func(n plan.Node) {
		if emit, ok := n.(*plan.EmitOnClose); ok && can {
			can = !heldBackByRows(emit.Input, emit.WindowEnd)
		}
	})
	return can
}

// heldBackByRows reports whether the watermark of a column may depend on rows. That is so only
// above a Session: an open session holds back the watermarks of its start and of its rows' time,
// though not that of its end.
func heldBackByRows(n plan.Node, col int) bool {
	switch n := n.(type) {
	case *plan.Session:
		return col != plan.Width(n)-1 || heldBackByRows(n.Input, n.TimeCol)
	case *plan.Filter:
		return heldBackByRows(n.Input, col)
	case *plan.Project:
		if from := plan.Carries(n.Exprs[col]); from >= 0 {
			return heldBackByRows(n.Input, from)
		}
	case *plan.Aggregate:
		if col < len(n.GroupBy) {
			return heldBackByRows(n.Input, n.GroupBy[col])
		}
	}
	found := false
	plan.Walk(n, func(n plan.Node) {
		_, session := n.(*plan.Session)
		found = found || session
	})
	return found
}

// Executors returns the preferred executor for a query, followed by its fallback if it can decline.
// A point lookup does so when several rows match, or if it reads a stream that is not cached.
// Executors reads no rows, so EXPLAIN reveals nothing about them.
func (e *Engine) Executors(p plan.Node, env Env) []Executor {
	general := Circuit
	if env.vectorizes(p) {
		general = Vectorized
	}
	switch q, ok := e.Lookup(p, env.Indexes); {
	case !ok || !env.PointLookups || env.Budget != nil:
		return []Executor{general}
	case e.rels[q.Scan.Relation].def.Kind == catalog.Table && q.Index == nil:
		return []Executor{PointLookup}
	}
	return []Executor{PointLookup, general}
}

// Lookup reports whether a query is a point lookup in the current version of its relation, and
// returns the argument for LookupStored or LookupStream. It is separate from Answer because a
// lookup is too short to be worth an Env or a goroutine that can be cancelled.
func (e *Engine) Lookup(p plan.Node, indexes point.Indexes) (point.Query, bool) {
	q, ok := point.Of(p, indexes)
	if !ok {
		return q, false
	}
	r := e.rels[q.Scan.Relation]
	return q, r != nil && r.def.Version == q.Scan.Version
}

// LookupStored runs a point lookup in a table or view. rows are the entries of q.Index, or else of
// the relation. It returns nil if the lookup declines.
func (e *Engine) LookupStored(q point.Query, rows state.Reader) *Answer {
	lo, hi := q.Range()
	r := e.rels[q.Scan.Relation]
	var found struct {
		row    []value.Datum
		copies uint64
	}
	rows.Scan(lo, hi, func(_, entry []byte) bool {
		if found.copies++; found.copies == 1 {
			found.copies, found.row = r.datums(entry)
		}
		return found.copies == 1
	})
	if found.copies > 1 {
		return nil
	}
	return lookupAnswer(q, q.Result(r.types, found.row))
}

// datums decodes a stored entry.
func (r *relation) datums(entry []byte) (weight uint64, values []value.Datum) {
	var err error
	if r.shape != nil {
		weight, values, err = r.shape.DecodeEntry(entry)
	} else {
		weight, values, err = row.DecodeEntry(r.types, entry)
	}
	if err != nil {
		panic(operator.Conflict{Reason: "a stored entry does not decode"})
	}
	return weight, values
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
