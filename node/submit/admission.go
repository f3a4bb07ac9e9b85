package submit

import (
	"container/list"
	"context"
	"sync"
	"time"

	"weir/app/tx"
)

const (
	// A flow may have as much pending as the network commits for it in horizonBlocks blocks, or in
	// horizonTime if that is more. Two blocks are needed to keep blocks full.
	horizonBlocks = 3
	horizonTime   = 500 * time.Millisecond
	// A new flow does not know its rate yet, nor how many others there are.
	initialWindow = tx.WholeBlock
	maxWindow     = horizonBlocks * tx.WholeBlock

	// QueueWait is how long a signed transaction waits for admission before it is refused.
	QueueWait = 500 * time.Millisecond
	// LaneQueueWait replaces QueueWait while another batch of the same lane is at this node. Its
	// writer waits for acknowledgements already, and a refusal would strand the batches that follow.
	LaneQueueWait = 15 * time.Second
)

// flowKind separates requests that wait for different times, so that the patient ones cannot keep
// the others from ever reaching the head of a queue.
type flowKind uint8

const (
	smallFlow     flowKind = iota // small signed transactions
	bulkFlow                      // other signed transactions
	pipelinedFlow                 // see LaneQueueWait
	sessionFlow                   // writes that the gateway signs
)

// flowKey identifies the requests that share a window and a queue. Proposers give turns to roles
// and limit the rows of relations, so a slow role or relation must not delay the others here.
type flowKey struct {
	role     string
	relation uint32 // of the first batch, or 0
	kind     flowKind
}

// flow exists while it has tickets. Its amounts are sums of tx.Size.Share.
type flow struct {
	window  int64
	pending int64
	fewest  int64 // blocks that one of its requests has taken; 0 before the first
	tickets int
	queue   list.List // of *ticket, in order of arrival
}

// admission is delay-based admission control for the writes of this node's clients. It keeps the
// backlog out of the mempools, where it would cost every node work and could not be withdrawn. The
// windows of all flows at all nodes add up to about horizonBlocks blocks, since each follows the
// rate at which its own flow is committed.
type admission struct {
	height func() int64

	mu     sync.Mutex
	flows  map[flowKey]*flow
	lanes  map[tx.Lane]int               // the number of tickets
	parked map[[tx.HashSize]byte]*ticket // see park
}

func newAdmission(height func() int64) *admission {
	return &admission{
		height: height, flows: map[flowKey]*flow{}, lanes: map[tx.Lane]int{},
		parked: map[[tx.HashSize]byte]*ticket{},
	}
}

// ticket is a request's place in a flow. The methods of admission accept nil for a request that
// needs none.
type ticket struct {
	key   flowKey
	lane  tx.Lane // zero unless it is a signed batch
	share int64

	// admission.mu guards the remaining fields.
	flow     *flow
	queued   *list.Element // nil unless it is in the queue
	admitted chan struct{} // closed when it leaves the queue
	pending  bool          // it counts in flow.pending
	ahead    int64         // flow.pending just after it began to count
	since    time.Time
	height   int64
	hash     [tx.HashSize]byte // set by park
}

// enter waits until t is admitted, and reports false if patience or ctx ends first. After true,
// the caller must call leave.
func (a *admission) enter(ctx context.Context, t *ticket, patience time.Duration) bool {
	a.mu.Lock()
	if t.lane != (tx.Lane{}) {
		if a.lanes[t.lane]++; a.lanes[t.lane] > 1 {
			t.key.kind, patience = pipelinedFlow, LaneQueueWait
		}
	}
	if t.flow = a.flows[t.key]; t.flow == nil {
		t.flow = &flow{window: initialWindow}
		a.flows[t.key] = t.flow
	}
	t.flow.tickets++
	t.queued, t.admitted = t.flow.queue.PushBack(t), make(chan struct{})
	a.dispatch(t.flow)
	waits := t.queued != nil
	a.mu.Unlock()
	if !waits {
		return true
	}
	select {
	case <-t.admitted:
		return true
	case <-time.After(patience):
	case <-ctx.Done():
	}
	a.leave(t, false)
	return false
}

// dispatch admits requests until the window is full, so one of any size can pass.
func (a *admission) dispatch(f *flow) {
	for f.queue.Len() > 0 && f.pending < f.window {
		t := f.queue.Remove(f.queue.Front()).(*ticket)
		t.queued = nil
		a.count(t)
		close(t.admitted)
	}
}

func (a *admission) count(t *ticket) {
	t.flow.pending += t.share
	t.pending, t.ahead, t.since, t.height = true, t.flow.pending, time.Now(), a.height()
}

func (a *admission) uncount(t *ticket) {
	if t.pending {
		t.pending, t.flow.pending = false, t.flow.pending-t.share
	}
}

// leave ends a ticket. committed says that a block has applied its transaction.
func (a *admission) leave(t *ticket, committed bool) {
	if t == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	f := t.flow
	if t.queued != nil {
		f.queue.Remove(t.queued)
	}
	if committed && t.pending {
		f.adapt(t, time.Since(t.since), a.height()-t.height)
	}
	a.uncount(t)
	a.dispatch(f)
	if f.tickets--; f.tickets == 0 {
		delete(a.flows, t.key)
	}
	if a.lanes[t.lane]--; a.lanes[t.lane] <= 0 {
		delete(a.lanes, t.lane)
	}
	if a.parked[t.hash] == t {
		delete(a.parked, t.hash)
	}
}

// adapt moves the window towards what the network commits for the flow within the horizon. By
// Little's law, it committed t.ahead while t was pending.
func (f *flow) adapt(t *ticket, elapsed time.Duration, blocks int64) {
	if blocks = max(blocks, 1); f.fewest == 0 || blocks < f.fewest {
		f.fewest = blocks
	}
	// At a distant node, requests take many blocks even without a backlog.
	target := max(t.ahead*max(horizonBlocks, f.fewest+1)/blocks,
		t.ahead*horizonTime.Milliseconds()/max(elapsed.Milliseconds(), 1))
	switch {
	case target < t.ahead:
		f.window = min(f.window, max(f.pending, target))
	case target < f.window:
		return // the flow did not use its window, so its rate says nothing
	}
	// The tickets of one window together move it most of the way. Adding one request favours small
	// windows, so flows that compete for blocks converge.
	target = min(target, 2*t.ahead) + t.share/2
	f.window += (target - f.window) * t.share / max(f.window, t.share)
	f.window = min(max(f.window, 1), maxWindow)
}

// park stops counting a batch that waits for its predecessor, which may be behind it in the queue.
func (a *admission) park(t *ticket, hash [tx.HashSize]byte) {
	if t == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	t.hash, a.parked[hash] = hash, t
	a.uncount(t)
	a.dispatch(t.flow)
}

// unpark counts a parked batch again when it enters the mempool.
func (a *admission) unpark(hash [tx.HashSize]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if t := a.parked[hash]; t != nil {
		delete(a.parked, hash)
		a.count(t)
	}
}

// retryHint is the hint of every refusal for lack of capacity.
const retryHint = "This request changed nothing. Retry in a second."

// overloaded returns the refusal of a request that was not admitted.
func overloaded() *tx.Reject {
	rej := tx.Rejectf(tx.CodePoolFull,
		"writes arrive faster than the network commits them, and this one was not admitted in time")
	rej.Hint = retryHint
	return rej
}
