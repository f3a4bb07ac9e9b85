package engine

import (
	"weir/stream/operator"
	"weir/stream/state"
)

// lookupMeter adds up Segment.Lookups for one run of a view. Segment.Storage alone would come too
// late, since the view has by then read the leaves of all its keys, and it misses rows that cancel.
type lookupMeter struct {
	price       func(relation uint32, keys [][]byte, limit int64) int64
	work, limit int64
}

// on returns a reader of a relation that fails the view if it cannot afford its lookups.
func (m *lookupMeter) on(relation uint32, r state.Reader) state.Reader {
	if m.price == nil {
		return r
	}
	return meteredRows{r, m, relation}
}

type meteredRows struct {
	state.Reader
	meter    *lookupMeter
	relation uint32
}

// ProbeSorted implements state.Reader.
func (r meteredRows) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	m := r.meter
	if m.work += m.price(r.relation, keys, m.limit-m.work); m.work > m.limit {
		panic(operator.TooManyRows{})
	}
	r.Reader.ProbeSorted(keys, visit)
}
