package gossip

import (
	"crypto/sha256"
	"slices"

	"github.com/cometbft/cometbft/p2p"
)

// Hash returns the SHA-256 of a transaction, without computing it if the transaction is pending.
func (p *Pool) Hash(raw []byte) [sha256.Size]byte {
	if _, e := p.find(raw); e != nil {
		return e.id
	}
	return sha256.Sum256(raw)
}

// Lookup returns the transaction with a hash if it is pending or queued for a retry, and otherwise
// nil.
func (p *Pool) Lookup(hash [sha256.Size]byte) []byte {
	if raw := p.bytesOf(hash); raw != nil {
		return raw
	}
	p.admitMu.Lock()
	defer p.admitMu.Unlock()
	return p.toRetry.byID[hash]
}

// Empty reports whether no transaction is pending.
func (p *Pool) Empty() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.order) == 0
}

// Arrival returns a channel that is closed when the next transaction is admitted.
func (p *Pool) Arrival() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return ensure(&p.arrival)
}

// Awaited returns nil if the pool has what a proposer would wait for, and otherwise a channel that
// is closed when that arrives. After a block with both small and bulk transactions it is a small
// one, since the backlog of a load would otherwise keep a client's next write out of this block.
func (p *Pool) Awaited() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.mixed && !slices.ContainsFunc(p.order, func(e *entry) bool { return !e.bulk }):
		return ensure(&p.smallArrival)
	case len(p.order) == 0:
		return ensure(&p.arrival)
	}
	return nil
}

func ensure(c *chan struct{}) chan struct{} {
	if *c == nil {
		*c = make(chan struct{})
	}
	return *c
}

// Connected reports whether a peer has listed another node among its own peers.
func (p *Pool) Connected(peer, other p2p.ID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.links[peer]
	return l != nil && l.reaches[other]
}
