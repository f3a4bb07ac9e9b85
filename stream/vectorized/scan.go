package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/zonemap"
)

// rowsPerLookup is the number of rows that a scan reads in the time of one lookup by key. It is
// columnarRowsPerLookup if the chunks are in columnar form and a bitmap filters their rows.
const rowsPerLookup, columnarRowsPerLookup = 256, 4096

// scan pushes the rows of a relation that satisfy cond, which may be nil.
func (x *execution) scan(n *plan.Scan, cond *condition, only []restriction, out *stage) {
	filtered := x.restricted(only, cond.stage(x, out))
	if rows := x.lookUp(n, only); rows != nil {
		x.push(rows, filtered.on(x.worker(0)))
		return
	}
	chunks, need, err := x.source.Scan(n)
	must(err)
	tested, clustered := testedColumns(cond, only), x.clustered.applies(n, chunks, need)
	scanners := make([]*scanner, len(x.workers))
	x.each(len(chunks), func(w *worker, i int) {
		if skips(chunks[i], need, only) {
			return
		}
		if scanners[w.id] == nil {
			s := &scanner{x: x, need: need, tested: tested, filtered: filtered.on(w), next: out.on(w)}
			collect := x.stage(func(*worker) consumer { return s.collect })
			s.test = func() consumer { return x.restricted(only, cond.stage(x, collect)).on(w) }
			scanners[w.id] = s
		}
		if clustered {
			x.clustered.aggregateChunk(w, i, func() { scanners[w.id].read(chunks[i]) })
		} else {
			scanners[w.id].read(chunks[i])
		}
	})
}

// testedColumns returns the columns of a scan that decide which rows it keeps, in ascending order.
func testedColumns(cond *condition, only []restriction) (cols []int) {
	if cond != nil {
		cols = slices.Clone(expr.Columns(cond.pred))
	}
	for _, r := range only {
		if r.set != nil {
			cols = append(cols, r.column)
		}
	}
	slices.Sort(cols)
	return slices.Compact(cols)
}

// scanner reads chunks on one worker. While it keeps few rows, it first decodes the tested columns,
// and then the others only at the rows that pass (late materialization).
type scanner struct {
	x      *execution
	need   []int
	tested []int
	// filtered tests rows and passes them to next. test returns a consumer that instead passes them to
	// collect.
	filtered, next, tester consumer
	test                   func() consumer

	dense            int // the number of chunks that are still to be read whole
	all, early, late zonemap.Buffer
	first            int32   // the row number of the first row that is being tested
	kept             []int32 // the row numbers that have passed
}

const (
	// Late materialization pays if at most one row in sparse passes.
	sparse = 4
	// denseChunks is the number of chunks after which it is tried again otherwise.
	denseChunks = 16
)

func (s *scanner) read(c zonemap.Chunk) {
	if len(s.tested) > 0 && len(s.tested) < len(s.need) && s.dense == 0 && s.readLate(c) {
		return
	}
	s.dense = max(s.dense-1, 0)
	b, err := zonemap.Select(c, s.need, nil, &s.all)
	must(err)
	s.x.push(b, s.filtered)
}

// readLate returns false, and has no effect, if the chunk's rows have weights.
func (s *scanner) readLate(c zonemap.Chunk) bool {
	var early, late []int
	for i, col := range s.need {
		if slices.Contains(s.tested, i) {
			early = append(early, col)
		} else {
			late = append(late, col)
		}
	}
	tested, err := zonemap.Select(c, early, nil, &s.early)
	if must(err); tested.Weights != nil {
		return false
	}
	if s.runTests(tested); len(s.kept) > tested.Len/sparse {
		s.dense = denseChunks
	}
	if len(s.kept) == 0 {
		return true
	}
	rest, err := zonemap.Select(c, late, s.kept, &s.late)
	must(err)
	for lo := 0; lo < len(s.kept); lo += chunkRows {
		hi := min(lo+chunkRows, len(s.kept))
		out, others := &chunk{n: hi - lo}, rest.Cols
		for i := range s.need {
			if k := slices.Index(s.tested, i); k >= 0 {
				out.cols = append(out.cols, column{tested.Cols[k], s.kept[lo:hi]})
			} else {
				out.cols, others = append(out.cols, column{vec: others[0].Slice(lo, hi)}), others[1:]
			}
		}
		s.next(out)
	}
	return true
}

// runTests sets s.kept to the rows that pass, given the tested columns of a chunk.
func (s *scanner) runTests(tested *batch.Batch) {
	if s.tester == nil {
		s.tester = s.test()
	}
	s.first, s.kept = 0, s.kept[:0]
	wide := &chunk{cols: make([]column, len(s.need))}
	s.x.push(tested, func(c *chunk) {
		for k, i := range s.tested {
			wide.cols[i] = c.cols[k]
		}
		wide.n = c.n
		s.tester(wide)
		s.first += int32(c.n)
	})
}

func (s *scanner) collect(c *chunk) {
	for _, i := range c.cols[s.tested[0]].rows(c.n) {
		s.kept = append(s.kept, s.first+i)
	}
}

// skips reports whether the zone maps of a chunk show that no row satisfies the restrictions.
func skips(c zonemap.Chunk, need []int, only []restriction) bool {
	return slices.ContainsFunc(only, func(r restriction) bool {
		if !r.bounded {
			return false
		}
		zone, ok := c.Range(need[r.column])
		return ok && (zone.To < r.From || zone.From > r.To)
	})
}

// lookUp reads the rows of a scan by key or index if a join needs only a few. Otherwise it returns
// nil.
func (x *execution) lookUp(n *plan.Scan, only []restriction) *batch.Batch {
	for _, r := range only {
		if r.values == nil || !n.Stored {
			continue
		}
		budget := int(max(float64(x.estimate.Rows(n)/rowsPerLookup), fewLookups))
		few := max(budget/(columnarRowsPerLookup/rowsPerLookup), fewLookups)
		if keys := r.values.Len(); keys > budget ||
			keys > few && r.set != nil && x.isColumnar(n, r.column, keys) {
			continue
		}
		if rows := x.source.Lookup(n, r.column, r.values, 8*budget); rows != nil {
			return rows
		}
	}
	return nil
}

// isColumnar reports whether so few chunks of a scan remain to be decoded from rows that this costs
// less than a number of lookups. Such chunks have no zone map for the integer column.
func (x *execution) isColumnar(n *plan.Scan, column, lookups int) bool {
	const decodedRowsPerLookup = 16
	chunks, need, err := x.source.Scan(n)
	must(err)
	rows := decodedRowsPerLookup * lookups
	for i := 0; i < len(chunks) && rows >= 0; i++ {
		if _, ok := chunks[i].Range(need[column]); !ok {
			rows -= chunks[i].Len()
		}
	}
	return rows >= 0
}

// fewLookups is the number of lookups that is preferred to a scan of any size.
const fewLookups = 64

func (x *execution) values(n *plan.Values, out *stage) {
	types := plan.Types(n.Fields)
	for rows := range slices.Chunk(n.Rows, chunkRows) {
		x.check()
		x.push(batch.FromRows(types, rows, nil), out.on(x.worker(0)))
	}
}
