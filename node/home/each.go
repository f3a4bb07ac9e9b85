package home

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// Each runs f for 0 to n-1 on all processors, starting the calls in ascending order. f may call
// Each. The caller takes part, so it never waits for a processor that is busy with other work.
func Each(n int, f func(i int)) {
	var next atomic.Int64
	var unfinished sync.WaitGroup
	unfinished.Add(n)
	work := func() {
		for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
			f(int(i))
			unfinished.Done()
		}
	}
	for range min(n, runtime.GOMAXPROCS(0)) - 1 {
		go work()
	}
	work()
	unfinished.Wait()
}
