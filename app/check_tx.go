package app

import (
	"context"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/execute"
	"weir/app/lane"
	"weir/app/pool"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
)

// CheckTx is the door of the pool: framing, limits, signature, rights, and the lanes' next
// sequences, counting what the pool holds already. A resend of what has applied is answered by
// the node of entry and not gossiped. Nothing agreed depends on it.
func (a *App) CheckTx(_ context.Context, r *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	p, s := a.pool.Load(), a.Snapshot()
	if p == nil {
		return refusedTx(tx.Rejectf(tx.CodePoolFull, "the network has no block yet")), nil
	}
	t, err := a.read(s, r.Tx)
	if err == nil && r.Type == abci.CheckTxType_Recheck {
		switch {
		case !p.Holds(t.Hash):
			err = tx.Rejectf(tx.CodeAlreadyRejected, "the transaction is no longer in the pool")
		case !s.Rules().Writable(): // it may belong to the previous step, and no block would take it
			err = a.admit(s, t)
		}
		if err == nil {
			return &abci.ResponseCheckTx{}, nil
		}
	}
	if err == nil {
		err = a.checkAdmission(s, t)
	}
	var o lane.Outcome
	if err == nil {
		o, err = p.Check(t)
	}
	if err == nil && o.Resend {
		err = tx.Rejectf(tx.CodeNonceUsed, "the transaction was already applied in block %d", o.Height)
	}
	if err == nil {
		a.verifier(s.TxLimits()).Pin(t, r.Tx)
		// The mempool names it by its hash, and tells small transactions by a GasUsed of 0.
		return &abci.ResponseCheckTx{Data: t.Hash[:], GasUsed: bulkShare(s, t)}, nil
	}
	if rej := tx.AsReject(err); rej != nil {
		return refusedTx(rej), nil
	}
	return nil, err
}

// read decodes and verifies a transaction. Its stamp, if the role takes anybody's who has one, is
// looked at first: that costs a hundredth of the signature.
func (a *App) read(s *replicated.Snapshot, raw []byte) (*tx.Tx, error) {
	role := tx.RoleOf(raw)
	of, err := auth.LoadMembership(s.Reader(units.KindAuth), role)
	if err == nil && of.StampBits > 0 {
		key, _, _ := tx.NonceOf(raw)
		m, err := auth.CheckMember(s.Reader(units.KindAuth), key, role)
		if err == nil {
			err = m.CheckStamp(tx.StampOf(raw, a.cfg.Domain, s.TxLimits()))
		}
		if err != nil {
			return nil, err
		}
	}
	if err != nil {
		return nil, err
	}
	return a.verifier(s.TxLimits()).Open(raw)
}

// checkRights judges whether the signer may do what the transaction wants, and has quota left for
// its rows: as far as that can be told before a block has a time.
func (a *App) checkRights(s *replicated.Snapshot, t *tx.Tx) error {
	r := s.Reader(units.KindAuth)
	m, err := auth.CheckBody(r, t)
	if err != nil || !s.Rules().Supports(feature.Members) {
		return err
	}
	now := s.TimeMicros
	if a.cfg.Now != nil {
		now = max(now, a.cfg.Now())
	}
	return m.CheckRows(r, t.QuotaRows(s.Rules()), now)
}

func refusedTx(rej *tx.Reject) *abci.ResponseCheckTx {
	return &abci.ResponseCheckTx{Code: rej.Code, Log: rej.Error()}
}

// Offered is what becomes of a transaction at its node of entry.
type Offered struct {
	Hash    [32]byte
	Until   uint64     // the height up to which it may apply
	Resend  *tx.Result // it applied before: its original receipt
	Waiting bool       // its predecessors are missing: Released gives it back
}

// Offer judges a transaction at its node of entry, before it goes to CometBFT's pool. A *tx.Reject
// says why it is refused; any other error is trouble of this node.
func (a *App) Offer(raw []byte) (Offered, error) {
	p, s := a.pool.Load(), a.Snapshot()
	if p == nil {
		return Offered{}, tx.Rejectf(tx.CodePoolFull, "the network has no block yet")
	}
	t, err := a.read(s, raw)
	if err != nil {
		return Offered{}, err
	}
	out := Offered{Hash: t.Hash, Until: t.Header.GetValidUntil()}
	if err := a.checkAdmission(s, t); err != nil {
		if out.Resend = originalResult(s, t); out.Resend != nil {
			return out, nil
		}
		return Offered{}, err
	}
	o, ready, err := p.Offer(t)
	if err != nil {
		return out, err
	}
	if o.Resend {
		out.Resend = &tx.Result{Hash: t.Hash, Ops: execute.Resent(t, &o)}
	}
	out.Waiting = !ready && !o.Resend
	return out, nil
}

// checkAdmission applies the checks that do not depend on the contents of the mempool.
func (a *App) checkAdmission(s *Snapshot, t *tx.Tx) error {
	if err := a.checkRights(s, t); err != nil {
		return err
	}
	return a.admit(s, t)
}

// Applied returns the receipt of a transaction that Offer has accepted, if a block has applied it.
func (a *App) Applied(raw []byte) *tx.Result {
	s := a.Snapshot()
	t, err := a.read(s, raw)
	if err != nil {
		return nil
	}
	return originalResult(s, t)
}

// originalResult returns the receipt of a transaction that has been applied, or nil. Its own
// effects, such as a spent quota or a replaced key, may keep it from being admitted again.
func originalResult(s *Snapshot, t *tx.Tx) *tx.Result {
	// Unlike a nonce, the receipt of a batch is not tied to a key. It would confirm anybody's guess.
	if _, err := auth.CheckBody(s.Reader(units.KindAuth), t); err != nil && !t.Laneless {
		return nil
	}
	o, err := lane.JudgeBody(s.Reader(units.KindLanes), t, uint64(s.Height())+1, s.TxLimits())
	if err != nil || !o.Resend {
		return nil
	}
	return &tx.Result{Hash: t.Hash, Ops: execute.Resent(t, &o)}
}

// Released returns transactions that waited for their predecessors and may go on now.
func (a *App) Released() ([][]byte, error) {
	p := a.pool.Load()
	if p == nil {
		return nil, nil
	}
	txs, err := p.Released()
	out := make([][]byte, len(txs))
	for i, t := range txs {
		out[i] = t.Raw
	}
	return out, err
}

// verifier returns the one that applies the agreed limits, and remembers what it has verified under
// them.
func (a *App) verifier(lim tx.Limits) *tx.Verifier {
	if v := a.seen.Load(); v != nil && v.Limits() == lim {
		return v
	}
	v := tx.NewVerifier(a.cfg.Domain, lim, tx.DefaultCacheLimits())
	a.seen.Store(v)
	return v
}

// advancePool moves the pool onto newly committed state. What the block refused leaves it.
func (a *App) advancePool(s *replicated.Snapshot, results []tx.Result) error {
	next := uint64(s.Height()) + 1
	if p := a.pool.Load(); p != nil {
		a.endPacing(s)
		var rejected [][tx.HashSize]byte
		for i := range results {
			if results[i].Rejected != nil {
				rejected = append(rejected, results[i].Hash)
			}
		}
		if err := p.Remove(rejected...); err != nil {
			return err
		}
		defer a.verifier(s.TxLimits()).Unpin(p.Holds)
		p.Divide(dividing(s))
		p.Limit(s.TxLimits())
		return p.Advance(s.Reader(units.KindLanes), next)
	}
	p := pool.New(pool.DefaultLimits(), s.TxLimits(), s.Reader(units.KindLanes), next)
	p.Divide(dividing(s))
	a.pool.Store(p)
	return nil
}

// dividing are the organisations that share the pool and the turns of blocks, nil if there are not
// several.
func dividing(s *replicated.Snapshot) pool.Members {
	if !s.Rules().Supports(feature.Members) {
		return nil
	}
	if shares := auth.LoadShares(s.Reader(units.KindAuth)); shares.Several() {
		return shares
	}
	return nil
}
