package config

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// minHeadroom is the minimum number of bytes by which the heap may grow between two garbage
// collections. By default Go allows growth equal to the live heap. A loaded validator with 30 MiB
// of live data would then collect ten times a second and spend a tenth of its time on that. The
// headroom is part of baseBytes.
const minHeadroom = 192 << 20

// minHeap is the smallest heap size to which the runtime applies the GC percentage.
const minHeap = 4 << 20

// profileEvery is the sampling interval of the heap profiler in bytes. Go's default of 512 KiB
// costs 1% of a validator's time.
const profileEvery = 8 << 20

// TuneGC makes the garbage collector leave at least minHeadroom between collections, unless GOGC is
// set. The memory limit still applies.
var TuneGC = sync.OnceFunc(func() {
	if runtime.MemProfileRate == 512<<10 { // otherwise GODEBUG has set a rate
		runtime.MemProfileRate = profileEvery
	}
	if os.Getenv("GOGC") == "" {
		pace(struct{}{})
	}
})

// pace sets the GC percentage from the live heap, and schedules itself to run again after the next
// collection.
func pace(struct{}) {
	used := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/globals:bytes"},
	}
	metrics.Read(used)
	debug.SetGCPercent(percent(used[0].Value.Uint64() + used[1].Value.Uint64() +
		used[2].Value.Uint64()))
	// unreachable at once; pointers bypass the tiny allocator
	runtime.AddCleanup(new(*byte), pace, struct{}{})
}

// percent returns the GC percentage that lets the heap grow by used or minHeadroom, whichever is
// greater.
func percent(used uint64) int { return int(max(100, 100*minHeadroom/max(used, minHeap))) }
