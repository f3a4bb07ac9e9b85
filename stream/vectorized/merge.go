package vectorized

import (
	"container/heap"
	"sort"

	"weir/stream/batch"
)

// mergeWays is the maximum number of runs that are merged at once.
const mergeWays = 2 * fanout

// cursor is a position in a sorted run.
type cursor struct {
	run   *spool
	block int
	rows  *batch.Batch
	at    int
	word  uint64 // the abbreviated key of the row
}

// merger is a heap of cursors with the first row at the top.
type merger struct {
	ordering
	cursors []*cursor
}

func (m *merger) Len() int           { return len(m.cursors) }
func (m *merger) Less(i, j int) bool { return m.before(m.cursors[i], m.cursors[j]) }
func (m *merger) Swap(i, j int)      { m.cursors[i], m.cursors[j] = m.cursors[j], m.cursors[i] }
func (m *merger) Push(any)           {} // unused: the heap only shrinks

func (m *merger) Pop() any {
	m.cursors = m.cursors[:len(m.cursors)-1]
	return nil
}

func (m *merger) before(a, b *cursor) bool {
	if a.word != b.word {
		return a.word < b.word
	}
	return m.compare(a.rows.Cols, a.at, b.rows.Cols, b.at) < 0
}

// advance moves a cursor n rows on, within its block. It returns false at the end of the run.
func (m *merger) advance(c *cursor, n int) bool {
	if c.at += n; c.rows == nil || c.at == c.rows.Len {
		if c.block == len(c.run.blocks) {
			return false
		}
		c.rows, c.at = c.run.block(c.block), 0
		c.run.drop(c.block)
		c.block++
	}
	if len(m.keys) > 0 {
		c.word = abbreviate(m.keys[0], c.rows.Cols[m.keys[0].Col], c.at)
	}
	return true
}

// streak returns how many rows of the top cursor's block come before all other cursors. It gallops,
// so that input that was nearly sorted is copied in ranges.
func (m *merger) streak() int {
	top := m.cursors[0]
	left := top.rows.Len - top.at
	if len(m.cursors) == 1 {
		return left
	}
	next := m.cursors[1]
	if len(m.cursors) > 2 && m.before(m.cursors[2], next) {
		next = m.cursors[2]
	}
	after := func(i int) bool {
		return m.compare(top.rows.Cols, top.at+i, next.rows.Cols, next.at) > 0
	}
	lo, hi := 1, 1
	for hi < left && !after(hi) {
		lo, hi = hi+1, 2*hi
	}
	return lo + sort.Search(min(hi, left)-lo, func(i int) bool { return after(lo + i) })
}

// merge writes the leading s.need rows of some runs to out, except for the first skip, and empties
// the runs.
func (s *sorter) merge(runs []*spool, out *spool, skip int64) {
	m, w := &merger{ordering: s.ordering}, out.writer()
	for _, run := range runs {
		if c := (&cursor{run: run}); m.advance(c, 0) {
			m.cursors = append(m.cursors, c)
		}
	}
	heap.Init(m)
	var last cursor // the row at position s.need
	for position, steps := int64(0), 0; len(m.cursors) > 0; steps++ {
		if steps%chunkRows == 0 {
			s.check()
		}
		c, n := m.cursors[0], 1
		if position < s.need {
			n = int(min(int64(m.streak()), s.need-position))
			last = cursor{rows: c.rows, at: c.at + n - 1}
		} else if !s.node.Ties || !s.tied(last.rows.Cols, last.at, c.rows.Cols, c.at) {
			break
		}
		if skipped := int(min(max(skip-position, 0), int64(n))); skipped < n {
			w.addRange(c.rows, c.at+skipped, c.at+n)
		}
		if position += int64(n); m.advance(c, n) {
			heap.Fix(m, 0)
		} else {
			heap.Pop(m)
		}
	}
	w.close()
	for _, run := range runs {
		run.release()
	}
}

// addRange appends the rows lo to hi-1 of a batch.
func (w *writer) addRange(b *batch.Batch, lo, hi int) {
	w.rows.init()
	for i, v := range b.Cols {
		if hi-lo == 1 {
			w.rows.cols[i].AppendFrom(v, lo)
		} else {
			w.rows.cols[i].AppendVec(v.Slice(lo, hi))
		}
	}
	if w.rows.n += hi - lo; hi-lo > 1 || w.rows.n%8 == 0 {
		w.added()
	}
}
