package node

import (
	"sync"
	"time"

	"weir/app"
)

// workPeriod is the length of a period of recentWork, in microseconds of block time.
const workPeriod = int64(time.Minute / time.Microsecond)

// recentWork remembers the most work that each view has done in one block, during the current and
// the previous period. It keeps the peak because budgets apply to single blocks.
type recentWork struct {
	mu                sync.Mutex
	period            int64 // of the last block
	current, previous map[uint32]uint64
}

func (w *recentWork) committed(c *app.Committed) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if period := c.TimeMicros / workPeriod; period != w.period || w.current == nil {
		if period != w.period+1 {
			w.current = nil
		}
		w.period, w.previous, w.current = period, w.current, map[uint32]uint64{}
	}
	for view, work := range c.ViewWork {
		w.current[view] = max(w.current[view], work)
	}
}

func (w *recentWork) peak(view uint32) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return max(w.current[view], w.previous[view])
}
