package node

import (
	"runtime"
	"sync/atomic"
	"time"

	"weir/app"
	"weir/node/home"
)

const (
	// writeWindow is how long after a block with transactions queries leave a core free.
	writeWindow = time.Second
	// A worker that has given up its core looks for a free one every pausePoll, and continues after
	// maxPause in any case, so that the workers of all queries take turns.
	pausePoll = 2 * time.Millisecond
	maxPause  = 50 * time.Millisecond
)

// queryScheduler runs the workers of queries on all cores, or on all but one while the network is
// writing. Go's scheduler polls the network only every 10 ms while all cores are busy, which would
// delay each step of a commit.
type queryScheduler struct {
	cores     int64
	running   atomic.Int64 // workers that are not paused
	lastWrite atomic.Int64 // in Unix nanoseconds
}

func newQueryScheduler() *queryScheduler {
	return &queryScheduler{cores: int64(runtime.GOMAXPROCS(0))}
}

// Run implements engine.Runner.
func (s *queryScheduler) Run(n int, work func(i int)) {
	home.Each(n, func(i int) {
		s.running.Add(1)
		defer s.running.Add(-1)
		work(i)
	})
}

// observe returns a function for app.Config.OnCommit that notes writes and calls next.
func (s *queryScheduler) observe(next func(*app.Committed)) func(*app.Committed) {
	return func(c *app.Committed) {
		if len(c.Txs) > 0 {
			s.lastWrite.Store(time.Now().UnixNano())
		}
		next(c)
	}
}

// yield pauses the calling worker if it occupies the core that writes need.
func (s *queryScheduler) yield() {
	n := s.running.Load()
	if n < s.cores || time.Since(time.Unix(0, s.lastWrite.Load())) > writeWindow ||
		!s.running.CompareAndSwap(n, n-1) {
		return
	}
	defer s.running.Add(1)
	for range maxPause / pausePoll {
		if time.Sleep(pausePoll); s.running.Load() < s.cores-1 {
			return
		}
	}
}
