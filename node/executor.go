package node

import (
	"math/rand/v2"

	"weir/node/config"
	"weir/node/spill"
	"weir/stream/vectorized"
)

// queryLimits returns the settings of [queries].
func (o *Options) queryLimits() config.Queries {
	if o.Queries == (config.Queries{}) {
		return config.DefaultQueries()
	}
	return o.Queries
}

// executor returns the executor of the node's ad hoc queries.
func (o *Options) executor(s *queryScheduler) *vectorized.Executor {
	q := o.queryLimits()
	x := &vectorized.Executor{
		Runner: s, Yield: s.yield, Workers: int(s.cores), Seed: rand.Uint64(),
		QueryBytes: int64(q.QueryMiB) << 20, TotalBytes: int64(q.QueriesMiB) << 20,
	}
	if q.SpillMiB > 0 {
		dir := &spill.Dir{Path: TempFolder(o.Home), Limit: int64(q.SpillMiB) << 20}
		x.TempFile = func() (vectorized.File, error) { return dir.Create() }
	}
	return x
}
