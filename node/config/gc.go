package config

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
)

// minHeadroom is the minimum number of bytes by which the heap may grow between two garbage
// collections. By default Go allows growth equal to the live heap. A loaded validator with 30 MiB
// of live data would then collect ten times a second and spend a tenth of its time on that. The
// headroom is part of baseBytes.
const minHeadroom = 192 << 20

// A collection takes time for the part of the heap that holds pointers, and next to none for the
// bytes of wide values. If those fill the page cache, letting the heap double would only waste
// memory. It therefore grows by headroomPerScanned times that part, within minPercent and 100%.
const headroomPerScanned, minPercent = 6, 33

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
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/scan/stack:bytes"},
		{Name: "/gc/scan/globals:bytes"},
		{Name: "/gc/scan/heap:bytes"},
	}
	metrics.Read(used)
	live := used[0].Value.Uint64() + used[1].Value.Uint64() + used[2].Value.Uint64()
	debug.SetGCPercent(percent(live, used[3].Value.Uint64()))
	if b := followed.Load(); b != nil {
		debug.SetMemoryLimit(b.limit(int64(live)))
	}
	// unreachable at once; pointers bypass the tiny allocator
	runtime.AddCleanup(new(*byte), pace, struct{}{})
}

// percent returns the GC percentage for a live heap of used bytes, of which a collection must scan
// the given number.
func percent(used, scanned uint64) int {
	headroom := max(minHeadroom, min(used, headroomPerScanned*scanned))
	return int(max(minPercent, 100*headroom/max(used, minHeap)))
}

// Budgets is the memory that a node's settings grant.
type Budgets struct {
	// Configured is the sum of the budgets in bytes.
	Configured int64
	// State, if state_mib is automatic, returns the memory that the state of views takes now. Such
	// state counts twice, as StateBytes assumes.
	State func() int64

	most int64 // the limit that LimitMemory set
}

// followed is what pace derives the memory limit from; nil if it leaves the limit alone.
var followed atomic.Pointer[Budgets]

// outsideRuntime is the resident memory that Go's limit does not count, mainly the executable.
const outsideRuntime = 192 << 20

// FollowBudgets makes the garbage collector keep the process within its budgets plus a quarter
// until stop is called, unless GOGC or GOMEMLIMIT is set. LimitMemory and TuneGC must have run.
func FollowBudgets(b Budgets) (stop func()) {
	if !paced() {
		return func() {}
	}
	b.most = Available() / 10 * 9
	followed.Store(&b)
	return func() {
		if followed.CompareAndSwap(&b, nil) {
			debug.SetMemoryLimit(b.most)
		}
	}
}

// limit returns Go's memory limit for a live heap of the given size. It stays at what the budgets
// grant for as long as the live data fits, or else the garbage of large queries would exceed them.
// Beyond that it rises, since a collector that runs without pause would stall consensus.
func (b *Budgets) limit(live int64) int64 {
	n := b.granted()
	if live > n-max(n/16, minHeadroom/2) {
		n = live + live/4 + 2*minHeadroom
	}
	return min(n, b.most)
}

func (b Budgets) granted() int64 {
	n := b.Configured + b.Configured/4 - outsideRuntime
	if b.State != nil {
		n += 2 * b.State()
	}
	return n
}

func paced() bool { return os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" }

// Ceiling returns the memory of the Go runtime above which the node cancels queries. With GOGC or
// GOMEMLIMIT, the budgets set none.
func (b Budgets) Ceiling() int64 {
	if !paced() {
		return Unknown
	}
	return max(b.granted(), minCeiling)
}

// minCeiling leaves a node with tiny budgets the memory that it needs in any case.
const minCeiling = baseBytes / 2
