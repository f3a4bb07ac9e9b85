package app

import (
	"context"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
	"google.golang.org/protobuf/encoding/protowire"

	"weir/app/auth"
	"weir/app/pool"
	"weir/app/tx"
	"weir/app/units"
)

// PrepareProposal picks from the whole pool what makes a block: next in its lanes, within the
// agreed limits. Every node with the same committed state accepts what it returns.
func (a *App) PrepareProposal(_ context.Context, r *abci.RequestPrepareProposal) (
	*abci.ResponsePrepareProposal, error,
) {
	b, open := a.proposal(r.Height)
	if b == nil {
		return &abci.ResponsePrepareProposal{}, nil
	}
	b.LimitRows(a.pressure.rows)
	b.LimitBulk(a.pacing.Limit(r.Height, slices.ContainsFunc(r.Txs, func(raw []byte) bool {
		t, err := open(raw)
		return err == nil && t.Size().Small()
	})))
	s := a.Snapshot()
	admitted := func(raw []byte) (*tx.Tx, error) {
		t, err := open(raw)
		if err != nil {
			return nil, err
		}
		return t, a.admit(s, t)
	}
	txs, err := pool.Select(admitted, b, r.Txs, r.MaxTxBytes, func(n int) int64 {
		return int64(protowire.SizeTag(1) + protowire.SizeBytes(n)) // in a block
	})
	if err != nil {
		return nil, err
	}
	return &abci.ResponsePrepareProposal{Txs: txs}, nil
}

// pacing times blocks for the Pacer. Without Config.Now, proposals are not paced.
type pacing struct {
	pool.Pacer
	began int64
	txs   [][]byte // of the block being executed
}

func (a *App) beginPacing(r *abci.RequestFinalizeBlock) {
	if a.cfg.Now != nil {
		a.pacing.began, a.pacing.txs = a.cfg.Now(), r.Txs
	}
}

// endPacing reports a committed block to the Pacer.
func (a *App) endPacing(s *Snapshot) {
	if a.cfg.Now == nil {
		return
	}
	o := pool.Observation{Height: s.Height(), Began: a.pacing.began, Ended: a.cfg.Now()}
	for _, raw := range a.pacing.txs {
		if t, err := a.verifier(s.TxLimits()).Open(raw); err == nil { // cached by the execution
			share := bulkShare(s, t)
			o.Bulk, o.Small = o.Bulk+share, o.Small || share == 0
		}
	}
	a.pacing.txs = nil
	a.pacing.Observe(o)
}

func bulkShare(s *Snapshot, t *tx.Tx) int64 {
	params := s.Params()
	lim := pool.BlockLimits{Bytes: uint64(params.BlockBytes), Work: params.BlockWork}
	return lim.BulkShare(t)
}

// proposal starts a block over committed state; nil before the first block.
func (a *App) proposal(height int64) (*pool.Block, pool.Open) {
	s := a.Snapshot()
	if s == nil {
		return nil, nil
	}
	params, lim := s.Params(), s.TxLimits()
	b := pool.NewBlock(s.Reader(units.KindLanes), uint64(height), blockLimits(&params, lim))
	b.Divide(dividing(s))
	return b, a.verifier(lim).Open
}

func blockLimits(p *auth.Parameters, lim tx.Limits) pool.BlockLimits {
	return pool.BlockLimits{
		Bytes: uint64(p.BlockBytes), Work: p.BlockWork, Transactions: p.BlockTxs,
		Tx: lim,
	}
}
