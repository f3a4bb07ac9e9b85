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
		if got := percent(used); got != want {
			t.Errorf("a heap of %d bytes grows by %d %%, want %d", used, got, want)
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
	reaches(func(percent uint64) bool { return percent == 100 })
	runtime.KeepAlive(large)
	reaches(func(percent uint64) bool { return percent > 1000 })
}
