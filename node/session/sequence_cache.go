package session

import (
	"context"
	"sync"
	"time"

	"weir/app/tx"
)

const (
	// firstLease is the initial number of values in a lease. If a lease is used up within
	// leaseGrowthWindow, the next is twice as large, up to tx.MaxLease.
	firstLease        = 32
	leaseGrowthWindow = 10 * time.Second
)

// SequenceCache holds the ranges of sequence values that validators have leased to this node.
//
// A statement in a transaction returns sequence values to the client before the transaction is
// sent. No other node can get the values of a lease, so they remain valid whatever commits in
// between. The cache is not part of the replicated state, and a lease that is not used up leaves a
// gap in the sequence. The zero value is an empty cache.
type SequenceCache struct {
	mu        sync.Mutex
	sequences map[uint32]*sequenceLeases
}

// sequenceLeases holds the unused values of one sequence.
type sequenceLeases struct {
	left  []tx.Numbers
	size  uint32
	since time.Time
	// a mutex that can be cancelled: holds a token unless a lease is being requested
	turn chan struct{}
}

// leasesOf returns the entry of a sequence, creating it if necessary. The caller must hold mu.
func (r *SequenceCache) leasesOf(sequence uint32) *sequenceLeases {
	p := r.sequences[sequence]
	if p == nil {
		p = &sequenceLeases{turn: make(chan struct{}, 1)}
		p.turn <- struct{}{}
		if r.sequences == nil {
			r.sequences = map[uint32]*sequenceLeases{}
		}
		r.sequences[sequence] = p
	}
	return p
}

// take removes up to count values from one lease of the given epoch or a later one. ok is false if
// there are none.
func (r *SequenceCache) take(sequence, epoch, count uint32, step int64) (n tx.Numbers, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.leasesOf(sequence)
	for len(p.left) > 0 && p.left[0].Epoch < epoch {
		p.left = p.left[1:]
	}
	if len(p.left) == 0 {
		return n, false
	}
	l := &p.left[0]
	n = *l
	n.Count = min(count, l.Count)
	l.First, l.Count = l.First+int64(n.Count)*step, l.Count-n.Count
	if l.Count == 0 {
		p.left = p.left[1:]
	}
	return n, true
}

// unused returns the number of values at the end of the newest lease that nobody has taken, if that
// lease ends at last.
func (r *SequenceCache) unused(sequence, epoch uint32, last, step int64) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.sequences[sequence]
	if p == nil || len(p.left) == 0 {
		return 0
	}
	l := p.left[len(p.left)-1]
	if l.Epoch != epoch || l.First+int64(l.Count-1)*step != last {
		return 0
	}
	return l.Count
}

// fill requests a lease unless at least the given number of values is cached. Only one request per
// sequence is in flight at a time.
func (r *SequenceCache) fill(
	ctx context.Context, sequence, epoch, least uint32,
	lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) error {
	r.mu.Lock()
	p := r.leasesOf(sequence)
	r.mu.Unlock()
	select {
	case <-p.turn:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	defer func() { p.turn <- struct{}{} }()
	r.mu.Lock()
	available := uint32(0)
	for _, l := range p.left {
		if l.Epoch >= epoch {
			available += l.Count
		}
	}
	if available >= least { // another session has refilled the cache in the meantime
		r.mu.Unlock()
		return nil
	}
	now := time.Now()
	if p.size == 0 || now.Sub(p.since) >= leaseGrowthWindow {
		p.size = firstLease
	} else {
		p.size = min(2*p.size, tx.MaxLease)
	}
	p.since = now
	count := min(max(p.size, least), tx.MaxLease)
	r.mu.Unlock()
	n, err := lease(ctx, sequence, count)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(p.left) > 0 && p.left[0].Epoch < n.Epoch {
		p.left = nil
	}
	p.left = append(p.left, n)
	return nil
}
