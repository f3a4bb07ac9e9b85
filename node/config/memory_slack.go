package config

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// slack is how many bytes the heap may always grow between two collections. Go lets it grow by what
// is in use, and a validator under load that uses 30 MiB makes as much garbage ten times a second:
// a tenth of its time. Slack comes out of what a node needs beside its budgets.
const slack = 192 << 20

// leastHeap is the heap that Go's percentage is at least applied to.
const leastHeap = 4 << 20

// profileEvery is after how many bytes an allocation is noted for profiles of the heap. At Go's
// 512 KiB that takes a hundredth of the time of a validator.
const profileEvery = 8 << 20

// Relax gives the collector its Slack from now on, unless GOGC says how it runs. The limit of
// memory holds all the same.
var Relax = sync.OnceFunc(func() {
	if runtime.MemProfileRate == 512<<10 { // else GODEBUG has chosen one
		runtime.MemProfileRate = profileEvery
	}
	if os.Getenv("GOGC") == "" {
		pace(struct{}{})
	}
})

// pace sets the collector's percentage by what is in use, now and after each collection.
func pace(struct{}) {
	used := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/globals:bytes"},
	}
	metrics.Read(used)
	debug.SetGCPercent(percent(used[0].Value.Uint64() + used[1].Value.Uint64() +
		used[2].Value.Uint64()))
	runtime.AddCleanup(new(*byte), pace, struct{}{}) // garbage at once; a pointer is never batched
}

// percent lets a heap grow by what it uses, or by Slack if that is more.
func percent(used uint64) int { return int(max(100, 100*slack/max(used, leastHeap))) }
