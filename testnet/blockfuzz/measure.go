package blockfuzz

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"time"

	"weir/app/tx"
	"weir/internal/cputime"
)

// The bounds of a block, on a machine on which the reference workload takes ReferenceTime. The
// times of units are processor time of all threads, the garbage collector's included.
const (
	// BlockTime and BlockMemory hold for any block with the default parameters.
	BlockTime   = 3 * time.Second
	BlockMemory = 1 << 30
	// These hold for each unit of work that a block has counted, beside FixedTime and FixedAllocation
	// for the block.
	TxUnitTime      = 1300 * time.Nanosecond
	ViewUnitTime    = 500 * time.Nanosecond
	UnitAllocation  = 1536
	FixedTime       = 60 * time.Millisecond
	FixedAllocation = 48 << 20
	// FillRowUnits is how many units each of backfill_rows stands for.
	FillRowUnits = 8
	// ReferenceTime is what reference takes on the machine of docs/reference/performance.md.
	ReferenceTime = 32 * time.Millisecond
)

// Block is what one block did and took.
type Block struct {
	*tx.Committed
	Time time.Duration // of the processor
	// Elapsed is by the clock, or Time if that is less: then the block has waited for other processes.
	Elapsed   time.Duration
	Allocated uint64
	Memory    uint64 // by which the live heap grew at most
}

// txUnits is the work that the block has counted outside of views.
func (b *Block) txUnits() uint64 { return b.TxWork + FillRowUnits*b.FillRows }

// Load is the greatest ratio of what the block took to a bound; above 1 it breaks that bound.
func (b *Block) Load() float64 {
	allowed := FixedTime + time.Duration(b.txUnits())*TxUnitTime + time.Duration(b.Work)*ViewUnitTime
	return max(b.Size(), float64(b.Time)/float64(allowed),
		float64(b.Allocated)/float64(FixedAllocation+(b.txUnits()+b.Work)*UnitAllocation))
}

// Size is Load for BlockTime and BlockMemory alone.
func (b *Block) Size() float64 {
	return max(float64(b.Elapsed)/float64(BlockTime), float64(b.Memory)/BlockMemory)
}

func (b *Block) String() string {
	rejected := 0
	for i := range b.Txs {
		if b.Txs[i].Rejected != nil {
			rejected++
		}
	}
	return fmt.Sprintf("block %d: load %.2f, %v (%v of processors), %d MiB allocated, %d MiB live; "+
		"work of "+
		"transactions %d "+
		"(%d of %d rejected), of views %d, %d rows filled", b.Height, b.Load(),
		b.Elapsed.Round(time.Millisecond), b.Time.Round(time.Millisecond), b.Allocated>>20,
		b.Memory>>20, b.TxWork, rejected, len(b.Txs),
		b.Work, b.FillRows)
}

func heap() (allocated, live uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64()
}

// measure runs a block. The live heap is known after each garbage collection.
func measure(block func()) (b Block) {
	allocated, live := heap()
	peak, done := live, make(chan struct{})
	var sampler sync.WaitGroup
	sampler.Go(func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				_, now := heap()
				peak = max(peak, now)
			}
		}
	})
	began, clock := cputime.Now(), time.Now()
	block()
	b.Time = cputime.Now() - began
	b.Elapsed = min(b.Time, time.Since(clock))
	close(done)
	sampler.Wait()
	after, _ := heap()
	b.Allocated, b.Memory = after-allocated, peak-live
	return b
}

// slowdown is how many times longer this machine takes now than that of ReferenceTime, at least 1.
func slowdown() float64 {
	var times []time.Duration
	for range 5 {
		runtime.GC()
		began := cputime.Now()
		reference()
		times = append(times, cputime.Now()-began)
	}
	slices.Sort(times)
	return max(1, float64(times[len(times)/2])/float64(ReferenceTime))
}

// reference does what blocks mostly do: it hashes, fills a map and sorts.
func reference() {
	const n = 50_000
	seen, keys := map[string]int{}, make([]string, 0, n)
	for i := range n {
		sum := sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i)))
		keys = append(keys, string(sum[:]))
		seen[keys[i]] = i
	}
	slices.Sort(keys)
}
