package session

import (
	"context"
	"sync"
	"time"

	"weir/app/tx"
)

const (
	// firstLease is how many numbers a sequence gives a node at first. The next lease is twice as
	// long, up to tx.MaxLease, where the one before lasted less than soon.
	firstLease = 32
	soon       = 10 * time.Second
)

// Room has the leases of a node. The zero Room has none.
type Room struct {
	mu sync.Mutex
	of map[uint32]*pool
}

// pool is what is left of the leases of one sequence.
type pool struct {
	left  []tx.Numbers
	size  uint32
	since time.Time
	turn  chan struct{} // has a token while nobody leases
}

// pool returns that of a sequence. The caller holds mu.
func (r *Room) pool(sequence uint32) *pool {
	p := r.of[sequence]
	if p == nil {
		p = &pool{turn: make(chan struct{}, 1)}
		p.turn <- struct{}{}
		if r.of == nil {
			r.of = map[uint32]*pool{}
		}
		r.of[sequence] = p
	}
	return p
}

// take gives up to some numbers of one lease, which is no older than an epoch; ok is false if there
// are none.
func (r *Room) take(sequence, epoch, count uint32, step int64) (n tx.Numbers, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.pool(sequence)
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

// fill leases numbers until there are some, one lease of a sequence at a time.
func (r *Room) fill(
	ctx context.Context, sequence, epoch, least uint32,
	lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) error {
	r.mu.Lock()
	p := r.pool(sequence)
	r.mu.Unlock()
	select {
	case <-p.turn:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	defer func() { p.turn <- struct{}{} }()
	r.mu.Lock()
	there := uint32(0)
	for _, l := range p.left {
		if l.Epoch >= epoch {
			there += l.Count
		}
	}
	if there >= least { // somebody else has leased meanwhile
		r.mu.Unlock()
		return nil
	}
	now := time.Now()
	if p.size == 0 || now.Sub(p.since) >= soon {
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
