package writepath

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"weir/app/tx"
	"weir/node/session"
	"weir/stream/row"
	"weir/stream/value"
)

// headerReserve is the number of bytes of a transaction that a batch leaves free for the header.
const headerReserve = 4 << 10

// Batcher queues the inserts for one lane and groups them into batches (group commit). Each queued
// request has rows for that lane's stream and no other operations.
//
// It also provides the lane lock. Batches of a lane are numbered and hash-chained, so a goroutine
// that signs for the lane must hold the lock until every transaction that it sent is decided.
type Batcher[P Pending] struct {
	// Holds are the watermark holds of the COPY statements that use the lane. The lane lock guards
	// them.
	Holds session.LaneHolds

	ctx      context.Context
	relation uint32
	flush    func()
	added    chan struct{}

	lane    sync.Mutex
	waiters atomic.Int32 // goroutines that wait for the lane lock in LockLanes

	mu       sync.Mutex
	queue    []P
	flushing bool // the flush goroutine is running
}

// NewBatcher returns a batcher for a lane of a relation. While requests are queued and ctx has not
// ended, a single goroutine repeatedly calls flush with the lane lock held. flush should Take at
// least one batch and send it.
func NewBatcher[P Pending](ctx context.Context, relation uint32, flush func()) *Batcher[P] {
	return &Batcher[P]{ctx: ctx, relation: relation, flush: flush, added: make(chan struct{}, 1)}
}

// Add appends a request to the queue.
func (b *Batcher[P]) Add(p P) {
	e := p.queueEntry()
	if rows := e.Rows[0]; rows.N > 0 {
		e.size = len(row.EncodePayload(rows.Cols, rows.N))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue = append(b.queue, p)
	if !b.flushing {
		b.flushing = true
		go b.flushLoop()
		return
	}
	select {
	case b.added <- struct{}{}:
	default:
	}
}

// Added returns a channel that receives a value when a request is added during a flush.
func (b *Batcher[P]) Added() <-chan struct{} { return b.added }

func (b *Batcher[P]) flushLoop() {
	for b.keepFlushing() {
		b.lane.Lock()
		b.flush()
		b.lane.Unlock()
	}
}

func (b *Batcher[P]) keepFlushing() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flushing = len(b.queue) > 0 && b.ctx.Err() == nil
	return b.flushing
}

// Take removes and returns the longest prefix of the queue that fits one batch: at most maxRows
// rows of one schema version, within the size limit of a transaction. The first request is taken
// even if it exceeds a limit, so that it gets its own rejection. Cancelled requests are discarded.
func (b *Batcher[P]) Take(maxRows int) (batch []P) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maxBytes := tx.FirstTxBytes - headerReserve
	rows, size := 0, 0
	for ; len(b.queue) > 0; b.queue = b.queue[1:] {
		p := b.queue[0]
		if p.isCanceled() {
			continue
		}
		e := p.queueEntry()
		rows, size = rows+e.Rows[0].N, size+e.size
		if len(batch) > 0 {
			first := batch[0].queueEntry()
			if e.Alone || first.Alone || rows > maxRows || size > maxBytes ||
				e.Rows[0].Version != first.Rows[0].Version {
				break
			}
		}
		batch = append(batch, p)
	}
	return batch
}

// NextIsAlone reports whether the request at the head of the queue needs its own transaction.
func (b *Batcher[P]) NextIsAlone() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.queue) > 0 && b.queue[0].queueEntry().Alone
}

// Requeue puts requests whose transactions can never be applied back at the head of the queue, in
// order. It may be called only from flush.
func (b *Batcher[P]) Requeue(requests []P) {
	requests = RetryAll(requests)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue = append(requests, b.queue...)
}

// Contended reports whether LockLanes is waiting for the lane. A flush that sends several batches
// should then stop taking new ones.
func (b *Batcher[P]) Contended() bool { return b.waiters.Load() > 0 }

// LockLanes acquires the lane locks for a transaction that bypasses the queues. It locks in the
// order of relation IDs to avoid deadlock.
func LockLanes[P Pending](lanes []*Batcher[P]) (unlock func()) {
	lanes = slices.SortedFunc(slices.Values(lanes), func(a, b *Batcher[P]) int {
		return cmp.Compare(a.relation, b.relation)
	})
	for _, b := range lanes {
		b.waiters.Add(1)
		b.lane.Lock()
		b.waiters.Add(-1)
	}
	return func() {
		for _, b := range lanes {
			b.lane.Unlock()
		}
	}
}

// Concat returns the rows of a batch from Take as one set of columns.
func Concat[P Pending](batch []P) session.Rows {
	all := batch[0].queueEntry().Rows[0]
	if len(batch) == 1 {
		return all
	}
	all.N = 0
	for _, p := range batch {
		all.N += p.queueEntry().Rows[0].N
	}
	all.Cols = slices.Clone(all.Cols)
	for c, v := range all.Cols {
		all.Cols[c] = value.NewVec(v.Type, all.N)
		for _, p := range batch {
			all.Cols[c].AppendVec(p.queueEntry().Rows[0].Cols[c])
		}
	}
	return all
}
