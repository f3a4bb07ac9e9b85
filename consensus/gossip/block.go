package gossip

import (
	"context"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
)

// decision records a transaction of the block being committed.
type decision struct {
	fingerprint uint64
	applied     bool // if not, the transaction may be submitted again
}

// PrepareProposal implements abci.Application. It passes the application the contents of this pool
// instead of CometBFT's.
func (p *Pool) PrepareProposal(ctx context.Context, r *abci.RequestPrepareProposal) (
	*abci.ResponsePrepareProposal, error,
) {
	req := *r
	req.Txs = nil
	for _, e := range p.entries() {
		req.Txs = append(req.Txs, e.raw)
	}
	return p.Application.PrepareProposal(ctx, &req)
}

// ProcessProposal implements abci.Application.
func (p *Pool) ProcessProposal(ctx context.Context, r *abci.RequestProcessProposal) (
	*abci.ResponseProcessProposal, error,
) {
	req := *r
	req.Txs, _ = p.intern(r.Txs)
	return p.Application.ProcessProposal(ctx, &req)
}

// FinalizeBlock implements abci.Application.
func (p *Pool) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	req := *r
	var decided []decision
	req.Txs, decided = p.intern(r.Txs)
	res, err := p.Application.FinalizeBlock(ctx, &req)
	if err != nil {
		return nil, err
	}
	for i, result := range res.TxResults[:min(len(res.TxResults), len(decided))] {
		decided[i].applied = result.Code == abci.CodeTypeOK
	}
	p.admitMu.Lock()
	defer p.admitMu.Unlock()
	p.decided = decided
	return res, nil
}

// intern returns a block's transactions, replacing each one that is in the pool with the pool's own
// slice. The application recognises a slice that it has already checked, and need not hash it
// again.
func (p *Pool) intern(txs [][]byte) ([][]byte, []decision) {
	out, decided := slices.Clone(txs), make([]decision, len(txs))
	for i, raw := range txs {
		var e *entry
		if decided[i].fingerprint, e = p.find(raw); e != nil {
			out[i] = e.raw
		}
	}
	return out, decided
}

// Commit implements abci.Application. It removes the block's transactions from the pool, rechecks
// the others, and removes those that the application no longer accepts.
func (p *Pool) Commit(ctx context.Context, r *abci.RequestCommit) (*abci.ResponseCommit, error) {
	p.admitMu.Lock()
	defer p.admitMu.Unlock()
	res, err := p.Application.Commit(ctx, r)
	if err != nil {
		return nil, err
	}
	remove := make(map[uint64]bool, len(p.decided))
	for _, d := range p.decided {
		remove[d.fingerprint] = true
	}
	for _, e := range p.entries() {
		if remove[e.fingerprint] {
			continue
		}
		still, err := p.Application.CheckTx(ctx,
			&abci.RequestCheckTx{Tx: e.raw, Type: abci.CheckTxType_Recheck})
		if err != nil {
			return nil, err
		}
		remove[e.fingerprint] = still.Code != abci.CodeTypeOK
	}
	p.advance(remove)
	p.decided = nil
	p.retry(ctx)
	if p.needsSentinel() {
		go p.wake()
	}
	return res, nil
}

// advance counts a committed block, removes the entries whose fingerprints are set in remove, and
// offers overdue transactions to all peers.
func (p *Pool) advance(remove map[uint64]bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocks++
	p.requested.age()
	// CometBFT's mempool silently drops the sentinel if it has just become full.
	p.hasSentinel = p.hasSentinel && p.cometPool.Size() > 0
	for _, d := range p.decided {
		if !d.applied {
			continue
		}
		p.applied.add(d.fingerprint)
		if e := p.byFingerprint[d.fingerprint]; e != nil {
			p.applied.add(e.id.short())
		}
	}
	var small, bulk bool
	for _, d := range p.decided {
		if e := p.byFingerprint[d.fingerprint]; e != nil {
			small, bulk = small || !e.bulk, bulk || e.bulk
		}
	}
	p.mixed = small && bulk
	var late []id
	p.order = slices.DeleteFunc(p.order, func(e *entry) bool {
		if remove[e.fingerprint] {
			delete(p.byID, e.id)
			delete(p.byFingerprint, e.fingerprint)
			p.bytes -= int64(len(e.raw))
		} else if due(p.blocks - e.since) {
			late = append(late, e.id)
		}
		return remove[e.fingerprint]
	})
	if len(late) > 0 {
		for _, l := range p.links {
			l.offer(late, p.conf.Size)
		}
	}
}

// lateAfter is the number of blocks after which a pending transaction is offered to all peers.
const lateAfter = 5

// due reports whether a transaction that has waited for this many blocks should be offered again.
// The intervals grow, because a peer with a full pool fetches the transaction each time.
func due(waited int64) bool {
	return waited == lateAfter || waited == 2*lateAfter || waited%(4*lateAfter) == 0
}
