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

// Bounds on a block, for a machine on which the reference workload takes ReferenceTime. Times per
// unit are the CPU time of all threads, including the garbage collector.
const (
	// BlockTime and BlockMemory bound any block under the default parameters.
	BlockTime   = 3 * time.Second
	BlockMemory = 1 << 30
	// A block may use these amounts per unit of metered work, plus FixedTime and FixedAllocation.
	TxUnitTime      = 1300 * time.Nanosecond
	ViewUnitTime    = 500 * time.Nanosecond
	UnitAllocation  = 1536
	FixedTime       = 60 * time.Millisecond
	FixedAllocation = 64 << 20
	// A block may read UnitRead bytes from the store for each unit, plus FixedRead. Each byte that
	// it reads allows it ReadTime and ReadAllocation more.
	UnitRead       = 1024
	FixedRead      = 1 << 20
	ReadTime       = 10 * time.Nanosecond
	ReadAllocation = 6
	// It may reload a chunk of operator state for every ChunkUnits of its views, plus FixedChunks.
	ChunkUnits  = 32
	FixedChunks = 64
	// FillRowUnits is the number of work units that one row of backfill_rows corresponds to.
	FillRowUnits = 8
	// ReferenceTime is the duration of reference on a machine for which the bounds are stated.
	ReferenceTime = 32 * time.Millisecond
)

// Block holds the result and the resource usage of one block.
type Block struct {
	*tx.Committed
	Time time.Duration // CPU time
	// Elapsed is the wall-clock time, capped at Time so as to exclude waiting for other processes.
	Elapsed   time.Duration
	Allocated uint64
	Memory    uint64 // peak growth of the live heap
	Read      uint64 // bytes from the store
	Chunks    uint64 // of operator state that were reloaded
}

// txUnits returns the block's metered work outside views.
func (b *Block) txUnits() uint64 { return b.TxWork + FillRowUnits*b.FillRows }

// Load returns the highest ratio of the block's usage to a bound. A value above 1 is a violation.
func (b *Block) Load() float64 {
	allowed := FixedTime + time.Duration(b.txUnits())*TxUnitTime +
		time.Duration(b.Work)*ViewUnitTime + time.Duration(b.Read)*ReadTime
	return max(b.Size(), b.ReadLoad(), float64(b.Time)/float64(allowed),
		float64(b.Allocated)/float64(FixedAllocation+(b.txUnits()+b.Work)*UnitAllocation+
			b.Read*ReadAllocation))
}

// ReadLoad is like Load, but considers only reads, which do not depend on the machine's speed.
func (b *Block) ReadLoad() float64 {
	return max(float64(b.Read)/float64(FixedRead+(b.txUnits()+b.Work)*UnitRead),
		float64(b.Chunks)/float64(FixedChunks+b.Work/ChunkUnits))
}

// Size is like Load, but considers only BlockTime and BlockMemory.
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
	return fmt.Sprintf("block %d: load %.2f, %v (%v of processors), %d MiB allocated, %d MiB live, "+
		"%d MiB and %d chunks read; work of transactions %d (%d of %d rejected), of views %d, "+
		"%d rows filled",
		b.Height, b.Load(),
		b.Elapsed.Round(time.Millisecond), b.Time.Round(time.Millisecond), b.Allocated>>20,
		b.Memory>>20, b.Read>>20, b.Chunks,
		b.TxWork, rejected, len(b.Txs), b.Work, b.FillRows)
}

func heap() (allocated, live uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64()
}

// measure runs a block and measures it. The live heap is only updated by garbage collections.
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

// slowdown returns how much slower this machine currently is than the reference machine, but at
// least 1.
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

// reference is a workload that resembles block execution: it hashes, fills a map and sorts.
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
