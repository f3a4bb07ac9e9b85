package replicated

import (
	"math"

	"weir/app/columns"
	"weir/app/units"
	"weir/ledger/eventlog"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/optimize"
	"weir/stream/row"
)

const (
	// A sample has about sampleRows rows, and stops growing at sampleBytes.
	sampleRows  = 2048
	sampleBytes = 1 << 20
	// sampleLeaves is the number of leaves in the sample of a large table.
	sampleLeaves = 96
	// sampleRuns is the number of places at which a log is sampled. Each decodes a batch.
	sampleRuns = 8
	// A sample is replaced when the number of rows has changed by the fraction sampleDrift, or when
	// the relation has changed at all and the sample is older than sampleMicros.
	sampleDrift  = 0.25
	sampleMicros = 60_000_000
)

// statistics implements optimize.Statistics for a snapshot. Nothing is maintained when rows are
// written: counts come from the shapes of trees and logs, and samples are taken on first use.
type statistics struct{ s *Snapshot }

// Now implements optimize.Statistics.
func (st statistics) Now() int64 { return st.s.TimeMicros }

// Rows implements optimize.Statistics.
func (st statistics) Rows(id uint32) float64 {
	switch t, log := st.storage(id); {
	case t != nil:
		return float64(t.EstimateLen())
	case log != nil:
		return float64(log.Next() - log.Kept().Offset)
	}
	return 0
}

// storage returns the tree or the log that has the rows of a relation, or neither if it has none.
func (st statistics) storage(id uint32) (*tree.Tree, *eventlog.Log) {
	def := st.s.Catalog.ByID(id)
	switch {
	case def == nil:
		return nil, nil
	case def.Stored():
		t, _ := st.s.Version.Reader(units.RowsOf(def)).(*tree.Tree)
		return t, nil
	}
	return nil, st.s.Log(units.Log(streamOf(def)))
}

// streamOf returns the stream in whose log the rows of a relation are.
func streamOf(def *catalog.Relation) uint32 {
	if def.Of != 0 {
		return def.Of
	}
	return def.ID
}

// Keys implements optimize.Statistics.
func (st statistics) Keys(id uint32) [][]int {
	def := st.s.Catalog.ByID(id)
	if def == nil {
		return nil
	}
	keys := [][]int{def.Key}
	for _, u := range def.Uniques {
		if u.Where == nil && u.Keys == nil {
			keys = append(keys, u.Columns)
		}
	}
	return keys
}

// Sample implements optimize.Statistics. A snapshot without a cache has no samples.
func (st statistics) Sample(id uint32) *optimize.Sample {
	t, log := st.storage(id)
	if t == nil && log == nil || st.s.columns == nil {
		return nil
	}
	def := st.s.Catalog.ByID(id)
	now := cachedSample{version: def.Version, rows: st.Rows(id), micros: st.s.TimeMicros}
	if t != nil {
		now.root = t.Root()
	} else {
		now.root, now.erasures = log.Root(), len(st.s.erasures(streamOf(def)))
	}
	key := columns.Key{Relation: id, Level: math.MaxUint8} // that of no chunk
	if old, ok := st.s.columns.Noted(key).(cachedSample); ok && old.describes(&now) {
		return old.sample
	}
	if t != nil {
		now.sample = optimize.NewSample(st.sampleTree(id, t, now.rows), now.rows)
	} else {
		now.sample = optimize.NewSample(st.sampleLog(id, log), now.rows)
	}
	st.s.columns.Note(key, now, now.sample.Size())
	return now.sample
}

func (st statistics) sampleTree(id uint32, t *tree.Tree, rows float64) (runs []*batch.Batch) {
	size := int64(0)
	take := func(lo, hi []byte) bool {
		b := st.s.queries.Decode(id, t, lo, hi)
		runs, size = append(runs, b), size+b.Size()
		return size < sampleBytes
	}
	if rows > sampleRows {
		t.SampleLeaves(sampleLeaves, take)
		return runs
	}
	// A small table is taken whole, unless its rows are long.
	end, stored := []byte{row.KeyTag + 1}, 0
	t.Scan(nil, end, func(key, entry []byte) bool {
		if stored >= sampleBytes {
			end = key
			return false
		}
		stored += len(entry)
		return true
	})
	take(nil, end)
	return runs
}

func (st statistics) sampleLog(id uint32, log *eventlog.Log) (runs []*batch.Batch) {
	first, end := int64(log.Kept().Offset), int64(log.Next())
	history, after, size := st.s.history(), first-1, int64(0)
	for i := int64(0); i < sampleRuns && size < sampleBytes; i++ {
		after = max(after, first+(end-first)*i/sampleRuns-1)
		b, next, _, err := history.Rows(id, after, sampleRows/sampleRuns)
		if err != nil { // the query reports it, if it needs these rows
			return nil
		}
		if after = next; b != nil && b.Len > 0 {
			runs, size = append(runs, b), size+b.Size()
		}
	}
	return runs
}

// cachedSample is a sample, with the state of the relation when it was taken.
type cachedSample struct {
	sample   *optimize.Sample
	version  uint32
	rows     float64
	root     [32]byte
	erasures int
	micros   int64
}

// describes reports whether the sample is still good enough for the relation's state now.
func (c *cachedSample) describes(now *cachedSample) bool {
	if c.version != now.version || c.erasures != now.erasures {
		return false
	}
	recent := max(now.micros-c.micros, c.micros-now.micros) < sampleMicros
	similar := math.Abs(float64(c.rows-now.rows)) <= float64(sampleDrift*c.rows)
	return c.root == now.root || recent && similar
}
