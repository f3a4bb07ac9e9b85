package config

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func TestPercent(t *testing.T) {
	for used, want := range map[uint64]int{
		0: 4800, minHeap: 4800, minHeadroom / 2: 200, minHeadroom: 100, minHeadroom + 1: 100,
		1 << 40: 100,
	} {
		if got := percent(used, used); got != want {
			t.Errorf("a heap of %d bytes grows by %d %%, want %d", used, got, want)
		}
	}
}

// A page cache that is full of wide rows must not double the memory of a node.
func TestHeapWithFewPointersGrowsLess(t *testing.T) {
	const used = 1200 << 20
	for scanned, want := range map[uint64]int{0: minPercent, used / 12: 50, used / 6: 100} {
		if got := percent(used, scanned); got != want {
			t.Errorf("with %d bytes to scan, the heap grows by %d %%, want %d", scanned, got, want)
		}
	}
}

// TestHeadroomFollowsTheHeap grows the heap beyond minHeadroom and shrinks it again. A fixed
// percentage would let a large heap grow to fifty times its size.
func TestHeadroomFollowsTheHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	reaches := func(want func(percent uint64) bool) {
		t.Helper()
		now := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		for end := time.Now().Add(time.Minute); time.Now().Before(end); {
			runtime.GC()
			if metrics.Read(now); want(now[0].Value.Uint64()) {
				return
			}
		}
		t.Fatalf("the heap grows by %d %%", now[0].Value.Uint64())
	}
	TuneGC()
	large := make([]byte, minHeadroom)
	reaches(func(percent uint64) bool { return percent <= 100 })
	runtime.KeepAlive(large)
	reaches(func(percent uint64) bool { return percent > 1000 })
}

func TestMemoryLimitFollowsBudgets(t *testing.T) {
	const gib = 1 << 30
	state := int64(0)
	b := Budgets{Configured: 4 * gib, State: func() int64 { return state }, most: 20 * gib}
	for _, c := range []struct{ state, live, want int64 }{
		{0, gib, 5*gib - outsideRuntime},
		{0, 4 * gib, 5*gib - outsideRuntime}, // full budgets
		{3 * gib, 4 * gib, 11*gib - outsideRuntime},
		{0, 8 * gib, 10*gib + 2*minHeadroom},
		{0, 19 * gib, 20 * gib},
	} {
		if state = c.state; b.limit(c.live) != c.want {
			t.Errorf("%+v: the limit is %d", c, b.limit(c.live))
		}
	}
}
