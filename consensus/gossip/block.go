package gossip

import (
	"context"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
)

// decision is a transaction of a block.
type decision struct {
	print   uint64
	applied bool // else it may come again
}

// PrepareProposal implements abci.Application: the application picks from this pool.
func (p *Pool) PrepareProposal(ctx context.Context, r *abci.RequestPrepareProposal) (
	*abci.ResponsePrepareProposal, error,
) {
	own := *r
	own.Txs = nil
	for _, e := range p.content() {
		own.Txs = append(own.Txs, e.raw)
	}
	return p.Application.PrepareProposal(ctx, &own)
}

// ProcessProposal implements abci.Application.
func (p *Pool) ProcessProposal(ctx context.Context, r *abci.RequestProcessProposal) (
	*abci.ResponseProcessProposal, error,
) {
	own := *r
	own.Txs, _ = p.known(r.Txs)
	return p.Application.ProcessProposal(ctx, &own)
}

// FinalizeBlock implements abci.Application.
func (p *Pool) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	own := *r
	var decided []decision
	own.Txs, decided = p.known(r.Txs)
	res, err := p.Application.FinalizeBlock(ctx, &own)
	if err != nil {
		return nil, err
	}
	for i, did := range res.TxResults[:min(len(res.TxResults), len(decided))] {
		decided[i].applied = did.Code == abci.CodeTypeOK
	}
	p.door.Lock()
	defer p.door.Unlock()
	p.decided = decided
	return res, nil
}

// known returns the transactions of a block with the pool's slices in the place of equal ones: the
// application knows a slice that it has checked without hashing it again.
func (p *Pool) known(txs [][]byte) ([][]byte, []decision) {
	out, decided := slices.Clone(txs), make([]decision, len(txs))
	for i, raw := range txs {
		var e *entry
		if decided[i].print, e = p.find(raw); e != nil {
			out[i] = e.raw
		}
	}
	return out, decided
}

// Commit implements abci.Application. What the block had leaves the pool, and so does what the
// application does not accept any more.
func (p *Pool) Commit(ctx context.Context, r *abci.RequestCommit) (*abci.ResponseCommit, error) {
	p.door.Lock()
	defer p.door.Unlock()
	res, err := p.Application.Commit(ctx, r)
	if err != nil {
		return nil, err
	}
	leaves := make(map[uint64]bool, len(p.decided))
	for _, d := range p.decided {
		leaves[d.print] = true
	}
	for _, e := range p.content() {
		if leaves[e.print] {
			continue
		}
		still, err := p.Application.CheckTx(ctx,
			&abci.RequestCheckTx{Tx: e.raw, Type: abci.CheckTxType_Recheck})
		if err != nil {
			return nil, err
		}
		leaves[e.print] = still.Code != abci.CodeTypeOK
	}
	p.advance(leaves)
	p.decided = nil
	p.retry(ctx)
	if p.silent() {
		go p.ring()
	}
	return res, nil
}

// advance counts a block, takes out the entries with some prints, and offers those that are late.
func (p *Pool) advance(leaves map[uint64]bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocks++
	p.asked.age()
	p.rung = p.rung && p.bell.Size() > 0 // a pool that has just become full drops it without a word
	for _, d := range p.decided {
		if !d.applied {
			continue
		}
		p.gone.add(d.print)
		if e := p.byPrint[d.print]; e != nil {
			p.gone.add(e.id.short())
		}
	}
	var late []id
	p.order = slices.DeleteFunc(p.order, func(e *entry) bool {
		if leaves[e.print] {
			delete(p.byID, e.id)
			delete(p.byPrint, e.print)
			p.bytes -= int64(len(e.raw))
		} else if due(p.blocks - e.since) {
			late = append(late, e.id)
		}
		return leaves[e.print]
	})
	if len(late) > 0 {
		for _, l := range p.links {
			l.offer(late, p.conf.Size)
		}
	}
}

// lateAfter is the number of blocks after which a transaction that waits is offered to all peers.
const lateAfter = 5

// due reports whether a transaction is offered when it has waited for some blocks. The pauses grow:
// a peer whose pool is full fetches it each time.
func due(waited int64) bool {
	return waited == lateAfter || waited == 2*lateAfter || waited%(4*lateAfter) == 0
}
