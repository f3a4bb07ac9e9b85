package node

import (
	"math/rand/v2"
	"runtime"

	"weir/node/config"
	"weir/node/home"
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
func (o *Options) executor() *vectorized.Executor {
	q := o.queryLimits()
	x := &vectorized.Executor{
		Runner: parallel{}, Workers: runtime.GOMAXPROCS(0), Seed: rand.Uint64(),
		QueryBytes: int64(q.QueryMiB) << 20, TotalBytes: int64(q.QueriesMiB) << 20,
	}
	if q.SpillMiB > 0 {
		dir := &spill.Dir{Path: TempFolder(o.Home), Limit: int64(q.SpillMiB) << 20}
		x.TempFile = func() (vectorized.File, error) { return dir.Create() }
	}
	return x
}

// parallel is an engine.Runner that uses all cores.
type parallel struct{}

func (parallel) Run(n int, work func(i int)) { home.Each(n, work) }
