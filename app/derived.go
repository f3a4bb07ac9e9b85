package app

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/pool"
	"weir/app/registry"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
)

// This file has what the App of a private database needs in place of proposals. Its members each
// derive the same blocks from a stream of the network.

// FinalizeDerived is FinalizeBlock for a block that begins with the network's news, if not nil.
// It also returns what Commit will report.
func (a *App) FinalizeDerived(r *abci.RequestFinalizeBlock, news *registry.News) (
	*abci.ResponseFinalizeBlock, *tx.Committed, error,
) {
	a.news = news
	defer func() { a.news = nil }()
	res, err := a.FinalizeBlock(context.Background(), r)
	if err != nil {
		return nil, nil, err
	}
	return res, a.pending.Summary(), nil
}

// OnlyOrdered reports whether the network's block that awaits Commit has only entries of private
// databases. It must be called on the goroutine that executes blocks.
func (a *App) OnlyOrdered() bool {
	return a.pending != nil && !slices.ContainsFunc(a.pending.Summary().Txs, func(r tx.Result) bool {
		if len(r.Ops) == 0 {
			return true
		}
		stream := a.state.Catalog.ByID(r.Ops[0].Relation)
		return stream == nil || !strings.HasPrefix(stream.Name, registry.StreamPrefix)
	})
}

// Erasing reports whether the block that awaits Commit takes the first checkpoint that lacks some
// erased rows. It must be called on the goroutine that executes blocks.
func (a *App) Erasing() bool {
	height := a.pending.Summary().Height
	//weir:unordered a disjunction does not depend on order
	for _, s := range a.state.Segments {
		if slices.ContainsFunc(s.Erased, func(e replicated.Erased) bool { return e.Done == height }) {
			return true
		}
	}
	return len(a.state.DroppedErasures) > 0 || a.state.ErasedKeyAt(height-1)
}

// Export is a checkpoint in the form that OfferSnapshot and ApplySnapshotChunk take.
type Export struct {
	abci.Snapshot
	Bytes int64 // of all parts

	offer *offer
}

// Export returns the last durable checkpoint, which must be released. It can run beside blocks.
func (a *App) Export() (*Export, error) {
	x, err := a.ledger().Exporter().Snapshot()
	if err != nil {
		return nil, err
	}
	o, err := newOffer(x)
	if err != nil {
		x.Release()
		return nil, err
	}
	out := &Export{Snapshot: *o.abci(), offer: o}
	for _, part := range x.Manifest.Parts() {
		out.Bytes += int64(part.Size)
	}
	return out, nil
}

// Chunk returns a chunk. It can fail after an erasure.
func (x *Export) Chunk(i uint32) ([]byte, error) { return x.offer.chunk(i) }

// Release lets the ledger prune the checkpoint.
func (x *Export) Release() { x.offer.export.Release() }

// Filling is a derived block that is being filled. Unlike a proposal it can have transactions that
// will be rejected, since only a result tells their senders so.
type Filling struct {
	Txs [][]byte

	state  *Snapshot
	block  *pool.Block
	bodies map[[tx.HashSize]byte]bool
}

// NewFilling starts the block after the newest one, which must exist.
func (a *App) NewFilling() *Filling {
	s := a.Snapshot()
	block, _ := a.proposal(s.Height() + 1)
	return &Filling{state: s, block: block, bodies: map[[tx.HashSize]byte]bool{}}
}

// Add adds a transaction that a member has sent, unless the block is full. It returns a *tx.Reject
// for one that no block can take.
func (f *Filling) Add(org string, raw []byte) (full bool, _ error) {
	t, err := tx.Peek(raw, f.state.TxLimits())
	if err != nil {
		return false, err
	}
	// Otherwise a member could have another's transaction rejected, by sending it out of its order.
	of, err := auth.LoadMembership(f.state.Reader(units.KindAuth), t.Header.GetRole())
	if err != nil {
		return false, err
	}
	if of.Org != org {
		return false, tx.Rejectf(tx.CodeUnknownRole, "the transaction is not for a role of %q", org)
	}
	body := sha256.Sum256(t.HeaderBytes())
	if f.bodies[body] {
		return false, nil
	}
	if err := f.block.Reserve(t); err != nil && len(f.Txs) > 0 {
		return true, nil
	} else if err != nil {
		return false, err
	}
	f.Txs, f.bodies[body] = append(f.Txs, raw), true
	return false, nil
}

// OrganisationOf returns the organisation of a role in the newest state, which must exist.
func (a *App) OrganisationOf(role string) (_ string, err error) {
	defer Recover(&err)
	m, err := auth.LoadMembership(a.Snapshot().Reader(units.KindAuth), role)
	return m.Org, err
}

// HasWorkLeft reports whether another block would change the state even if no time had passed.
func (a *App) HasWorkLeft() bool {
	quiet, err := a.isQuietAt(time.UnixMicro(a.Snapshot().TimeMicros + 1))
	return err == nil && !quiet
}

// LimitMemory divides a number of bytes between pages, operator state and columns, in place of the
// limits of Config. It must not be called during a block.
func (a *App) LimitMemory(bytes int) {
	a.running.Lock()
	defer a.running.Unlock()
	a.ledger().ResizeCache(bytes / 2)
	a.columns.Resize(int64(bytes / 8))
	if a.cfg.StateBytes = max(1, bytes*3/8); a.resident != nil {
		a.resident.limit = a.cfg.StateBytes
		a.evict()
	}
}
