package engine

import (
	"errors"
	"math"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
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

// Source reads the relations of one plan for the vectorized executor. It is not safe for concurrent
// use, but the chunks that it returns are.
type Source interface {
	// Scan returns chunks with all rows that the plan needs of a scan, and the column of those chunks
	// for each column of the scan.
	Scan(n *plan.Scan) (chunks []zonemap.Chunk, need []int, err error)
	// Lookup returns the rows of a scan whose column is among some values. It returns nil if no key or
	// index begins with that column, or if more than maxRows rows match.
	Lookup(n *plan.Scan, column int, values *value.Vec, maxRows int) *batch.Batch
	// InKeyOrder reports whether Scan returns the rows in ascending order of their unique key.
	InKeyOrder(n *plan.Scan) bool
	// Marks returns the watermarks of a relation's row space.
	Marks(relation uint32) []int64
}

// maxIndexRows is the number of rows above which a columnar scan replaces reading through an index,
// which holds all its rows in memory.
const maxIndexRows = 1 << 18

// maxFirstRows is the same for a path that ends at a limit, whose filter may rarely pass.
const maxFirstRows = 1 << 14

// source implements Source.
type source struct {
	*Engine
	env      *Env
	ctx      *operator.Context
	plan     plan.Node
	versions versions
	paths    []access.Path
	spans    []access.Span
	chunks   map[uint32][]zonemap.Chunk // by relation, once listed
	rowsLeft int64                      // that may still be read without Pieces
}

func (e *Engine) newSource(p plan.Node, env *Env, ctx *operator.Context) *source {
	s := &source{
		Engine: e, env: env, ctx: ctx, versions: versionsOf(p), paths: Paths(p, env.Indexes),
		chunks: map[uint32][]zonemap.Chunk{}, rowsLeft: env.MaxRows, plan: p,
	}
	if env.Indexes != nil {
		s.spans = access.Spans(p)
	}
	if s.rowsLeft == 0 {
		s.rowsLeft = math.MaxInt32
	}
	return s
}

// columns maps the columns of a scan to the relation's current row space.
func (s *source) columns(n *plan.Scan) []int {
	keep := columnsSince(s.rels[n.Relation].def, n.Version)
	if keep == nil {
		return n.Columns
	}
	need := make([]int, len(n.Columns))
	for i, c := range n.Columns {
		need[i] = keep[c]
	}
	return need
}

// Scan implements Source.
func (s *source) Scan(n *plan.Scan) (_ []zonemap.Chunk, need []int, err error) {
	chunks, ok := s.chunks[n.Relation]
	if !ok {
		if chunks, err = s.list(s.rels[n.Relation]); err != nil {
			return nil, nil, err
		}
		s.chunks[n.Relation] = chunks
	}
	return chunks, s.columns(n), nil
}

func (s *source) list(r *relation) (chunks []zonemap.Chunk, _ error) {
	id, pieces := r.def.ID, s.env.Pieces
	add := func(c zonemap.Chunk) bool {
		chunks = append(chunks, c)
		s.ctx.Tick()
		return true
	}
	switch {
	case pieces == nil:
		rows, err := s.readNeeded(s.ctx, r, s.paths, s.spans, *s.env, s.rowsLeft)
		if err != nil {
			return nil, err
		}
		s.rowsLeft -= int64(rows.Len)
		return s.inMemory(rows), nil
	case !r.def.Stored():
		err := pieces.Logged(id, offsets(s.spans, id), add)
		return chunks, err
	}
	paths, _ := pathsOf(s.paths, id)
	if slices.ContainsFunc(paths, byRows) {
		most := int64(maxIndexRows)
		if slices.ContainsFunc(paths, access.Path.First) {
			most = maxFirstRows
		}
		rows, err := s.readPaths(s.ctx, r, s.paths, *s.env, most)
		if err == nil {
			return s.inMemory(rows), nil
		} else if !errors.Is(err, ErrTooManyRows) {
			return nil, err
		}
		paths = KeyRanges(s.plan, id, s.env.Indexes, nil)
	}
	for _, p := range paths {
		pieces.Stored(id, p.Lo, p.Hi, add)
	}
	return chunks, nil
}

// byRows reports whether a path is read row by row, rather than in chunks.
func byRows(p access.Path) bool { return p.Index != nil || p.First() }

// InKeyOrder implements Source. It excludes views, whose long keys are stored as hashes.
func (s *source) InKeyOrder(n *plan.Scan) bool {
	paths, _ := pathsOf(s.paths, n.Relation)
	return s.env.Pieces != nil && s.rels[n.Relation].def.Kind == catalog.Table &&
		!slices.ContainsFunc(paths, byRows)
}

// inMemory divides rows into chunks, and counts them towards the query's memory.
func (s *source) inMemory(rows *batch.Batch) (chunks []zonemap.Chunk) {
	const chunkRows = 1 << 14
	s.ctx.Held += rows.Size()
	s.ctx.CheckInterrupt()
	if !slices.ContainsFunc(rows.Weights, func(w int64) bool { return w != 1 }) {
		rows.Weights = nil
	}
	for lo := 0; lo < rows.Len; lo += chunkRows {
		chunks = append(chunks, zonemap.Decoded{Rows: rows.Slice(lo, min(lo+chunkRows, rows.Len))})
	}
	return chunks
}

// Lookup implements Source.
func (s *source) Lookup(n *plan.Scan, column int, values *value.Vec, maxRows int) *batch.Batch {
	r := s.rels[n.Relation]
	if s.env.Indexes == nil || s.env.Pieces == nil || n.Version != r.def.Version ||
		values.Type.Kind != n.Fields[column].Type.Kind {
		return nil
	}
	// With all columns, the scan has the whole key.
	wide := *n
	wide.Columns, wide.Fields, wide.Key = nil, nil, r.def.Key
	for i, t := range r.types {
		wide.Columns, wide.Fields = append(wide.Columns, i), append(wide.Fields, plan.Field{Type: t})
	}
	all, indexes := access.Of(&wide)[0], s.env.Indexes.Indexes(n.Relation)
	var paths []access.Path
	for i := range values.Len() {
		if values.IsNull(i) {
			continue
		}
		a := all.Having(n.Columns[column:column+1], []value.Datum{values.Datum(i)})
		if paths = append(paths, a.By(a.Best(indexes))); paths[len(paths)-1].Whole() {
			return nil
		}
	}
	if paths == nil {
		return &batch.Batch{}
	}
	rows, err := s.readPaths(s.ctx, r, paths, *s.env, int64(maxRows))
	if err != nil {
		return nil
	}
	return rows.Project(n.Columns)
}

// Marks implements Source.
func (s *source) Marks(id uint32) []int64 {
	r := s.rels[id]
	return s.versions.adapt(id, r, operator.Delta{Marks: s.queryMarks(r, *s.env)}).Marks
}
