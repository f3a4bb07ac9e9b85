package pool

import (
	"cmp"
	"slices"
	"sync"

	"weir/app/lane"
	"weir/app/tx"
	"weir/internal/invariant"
)

// Limits bound one node's pool. They are not agreed state.
type Limits struct {
	Transactions int // in the pool
	Bytes        int // in the pool

	WaitingPerLane      int // batches that wait for a gap to fill
	WaitingBytesPerLane int
	WaitingPerSigner    int // bytes, so that one signer cannot take all room
	WaitingBytes        int // of all lanes
	// Each submission scans the waiting transactions under the lock that commits need.
	WaitingCountPerSigner, WaitingCount int
}

// DefaultLimits returns the limits of a new node.
func DefaultLimits() Limits {
	return Limits{
		Transactions: 5000, Bytes: 64 << 20,
		WaitingPerLane: 64, WaitingBytesPerLane: 12 << 20,
		WaitingPerSigner: 16 << 20, WaitingBytes: 64 << 20,
		WaitingCountPerSigner: 4096, WaitingCount: 16384,
	}
}

// unlimited is the block that a pool is: no limit of a block applies to it.
func unlimited(lim tx.Limits) BlockLimits {
	const most = 1 << 62
	return BlockLimits{Bytes: most, Work: most, Transactions: 1 << 31, Tx: lim}
}

// Pool is the pool of one node. Safe for concurrent use.
type Pool struct {
	limits Limits
	txLim  tx.Limits

	mu        sync.Mutex
	committed lane.Reader
	height    uint64 // of the block that comes next
	order     []*tx.Tx
	held      map[[tx.HashSize]byte]bool // hashes of order
	bytes     int
	pending   *Block // committed state and order
	waiting   waiting
	members   Members           // nil: nothing is divided
	orgs      map[string]string // of the roles with transactions in order
	shares    map[string]usage  // what the transactions of each organisation take
}

// New makes an empty pool over committed state, a snapshot that does not change; height is that
// of the block that comes next.
func New(lim Limits, txLim tx.Limits, committed lane.Reader, height uint64) *Pool {
	p := &Pool{limits: lim, txLim: txLim, waiting: newWaiting(lim)}
	p.rebuild(committed, height)
	return p
}

// Check takes t into the pool if it is next in all its lanes. A resend comes back as an outcome
// with Resend, and is not taken; so the caller answers it with its receipt. A *tx.Reject says
// why it is not taken, with SEQ_GAP for one whose predecessors are missing. A transaction that
// the pool holds is taken again without effect. The caller has verified t and its rights.
func (p *Pool) Check(t *tx.Tx) (lane.Outcome, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held[t.Hash] {
		return lane.Outcome{}, nil
	}
	o, err := p.judge(t)
	if err != nil || o.Resend {
		return o, err
	}
	if err := p.checkCapacity(t); err != nil {
		return o, err
	}
	if err := p.pending.Add(t); err != nil {
		return o, err
	}
	p.hold(t, p.orgOf(t))
	return o, nil
}

// judge tells resends and rejections by committed state from what only the pool can judge.
func (p *Pool) judge(t *tx.Tx) (lane.Outcome, error) {
	o, err := lane.JudgeBody(p.committed, t, p.height, p.txLim)
	if rej := tx.AsReject(err); rej != nil &&
		(rej.Code == tx.CodeSeqGap || rej.Code == tx.CodePreviousMismatch) {
		return lane.Outcome{}, nil // the pool may hold what comes before
	} else if rej != nil && rej.Code == tx.CodeTooManyNonces {
		// Only a block with a transaction forgets records, and there may be no other signer.
		if due, err := lane.Unswept(p.committed, p.height); due || err != nil {
			return lane.Outcome{}, err
		}
	}
	return o, err
}

// Holds says whether the pool holds the transaction with this hash: the answer to a recheck
// after Advance.
func (p *Pool) Holds(hash [tx.HashSize]byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.held[hash]
}

// Len returns the number and the bytes of the transactions in the pool.
func (p *Pool) Len() (transactions, bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.order), p.bytes
}

// Remove removes transactions, and all that depend on them. Each call validates the rest again.
func (p *Pool) Remove(hashes ...[tx.HashSize]byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, hash := range hashes {
		delete(p.held, hash)
	}
	if len(p.held) == len(p.order) {
		return nil
	}
	p.order = slices.DeleteFunc(p.order, func(t *tx.Tx) bool { return !p.held[t.Hash] })
	return p.readd()
}

// Divide tells the pool who shares it, before Advance. nil: nobody does.
func (p *Pool) Divide(members Members) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.members = members
}

// Limit tells the pool the agreed limits, before Advance: votes change them.
func (p *Pool) Limit(lim tx.Limits) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.txLim = lim
}

// Advance moves the pool onto new committed state, and drops what has applied, expired or lost
// its predecessor. height is that of the block that comes next.
func (p *Pool) Advance(committed lane.Reader, height uint64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	invariant.Check(height >= p.height, "pool: height went back from %d to %d", p.height, height)
	p.committed, p.height = committed, height
	p.waiting.removeIf(func(t *tx.Tx) bool { return t.Header.GetValidUntil() < height })
	return p.readd()
}

// readd judges the whole content again, in order.
func (p *Pool) readd() error {
	order, orgs := p.order, p.orgs
	p.rebuild(p.committed, p.height)
	for _, t := range order {
		err := p.pending.Add(t)
		if err == nil {
			// A dropped role still counts, or its organisation could fill one share after another.
			p.hold(t, cmp.Or(p.orgOf(t), orgs[t.Header.GetRole()]))
		} else if tx.AsReject(err) == nil {
			return err
		}
	}
	return nil
}

func (p *Pool) rebuild(committed lane.Reader, height uint64) {
	p.committed, p.height = committed, height
	p.order, p.bytes, p.orgs = nil, 0, map[string]string{}
	p.held, p.shares = map[[tx.HashSize]byte]bool{}, map[string]usage{}
	p.pending = NewBlock(committed, height, unlimited(p.txLim))
}

// Offer is for the node of entry. ready means that t may be passed on, to be taken by Check; a
// gapped t waits instead, to come back from Released. A resend is neither. A *tx.Reject says
// why t is refused.
func (p *Pool) Offer(t *tx.Tx) (o lane.Outcome, ready bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	o, err = p.judge(t)
	if err != nil || o.Resend {
		return o, false, err
	}
	_, err = p.pending.follow(t)
	rej := tx.AsReject(err)
	switch {
	case err == nil:
		return o, true, nil
	case rej == nil || rej.Code != tx.CodeSeqGap:
		return o, p.held[t.Hash], ignoreIf(p.held[t.Hash], err)
	}
	return o, false, p.waiting.add(t)
}

func ignoreIf(held bool, err error) error {
	if held {
		return nil
	}
	return err
}

// Released takes out of the waiting room what is next in its lanes now, in order of arrival
// within each lane, and drops what can never be next any more. The caller passes each on,
// and calls again if there were any.
func (p *Pool) Released() ([]*tx.Tx, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiting.order) == 0 {
		return nil, nil
	}
	trial := p.pending.fork()
	var out []*tx.Tx
	var failure error
	for range p.limits.WaitingPerLane { // a chain across lanes could need a pass per transaction
		n := len(out)
		p.waiting.removeIf(func(t *tx.Tx) bool {
			if failure != nil {
				return false
			}
			err := trial.Add(t)
			if rej := tx.AsReject(err); rej != nil {
				return rej.Code != tx.CodeSeqGap
			}
			if failure = err; err == nil {
				out = append(out, t)
			}
			return err == nil
		})
		if failure != nil || len(out) == n {
			break
		}
	}
	return out, failure
}

// Waiting returns the number and the bytes of the transactions that wait.
func (p *Pool) Waiting() (transactions, bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.waiting.order), p.waiting.bytes
}
