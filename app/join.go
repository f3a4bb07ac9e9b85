package app

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/replicated"
	"weir/ledger"
	"weir/ledger/snapshot"
)

// joining is a snapshot that is being restored.
type joining struct {
	offer   snapshot.Offer
	restore *ledger.Restore
	leaves  replicated.Leaves
	parts   []snapshot.Part
	runs    []snapshot.Run
	// pieces holds the beginning of a part that spans several chunks, and senders who sent each.
	pieces  []byte
	senders []string
}

// OfferSnapshot implements abci.Application. CometBFT offers only while it has no state itself;
// what the application may have is then left from a join that did not end, or is what a node that
// starts over keeps, so that it fetches less.
func (a *App) OfferSnapshot(_ context.Context, r *abci.RequestOfferSnapshot) (
	*abci.ResponseOfferSnapshot, error,
) {
	s := r.Snapshot
	switch {
	case s == nil || len(s.Hash) != sha256.Size || len(r.AppHash) != sha256.Size ||
		s.Chunks == 0 || s.Height == 0:
		return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_REJECT}, nil
	case s.Format != snapshot.Format:
		return &abci.ResponseOfferSnapshot{
			Result: abci.ResponseOfferSnapshot_REJECT_FORMAT,
		}, nil
	}
	a.running.Lock()
	defer a.running.Unlock()
	if a.drained {
		return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_ABORT}, nil
	}
	a.joining = nil
	if err := a.ledger().Wait(); err != nil {
		return nil, err
	}
	a.joining = &joining{offer: snapshot.Offer{
		Height: s.Height, Chunks: s.Chunks, Hash: [32]byte(s.Hash), AppHash: [32]byte(r.AppHash),
	}}
	a.snaps.reset()
	return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_ACCEPT}, nil
}

// ApplySnapshotChunk implements abci.Application. Chunks come in order. What is wrong is refused
// with its sender and fetched again; a snapshot that leads to other parts than it names is given
// up. The checkpoint is durable before the last call returns.
func (a *App) ApplySnapshotChunk(_ context.Context, r *abci.RequestApplySnapshotChunk) (
	resp *abci.ResponseApplySnapshotChunk, err error,
) {
	defer replicated.Recover(&err)
	a.running.Lock()
	defer a.running.Unlock()
	if a.drained {
		return &abci.ResponseApplySnapshotChunk{Result: abci.ResponseApplySnapshotChunk_ABORT}, nil
	}
	j := a.joining
	if j == nil || r.Index >= j.offer.Chunks {
		return &abci.ResponseApplySnapshotChunk{
			Result: abci.ResponseApplySnapshotChunk_REJECT_SNAPSHOT,
		}, nil
	}
	if r.Index == 0 {
		err = a.beginJoin(j, r.Chunk)
	} else {
		err = j.add(r.Index, r.Chunk, r.Sender)
	}
	if err == nil && r.Index+1 == j.offer.Chunks {
		err = a.endJoin(j)
	}
	switch {
	case errors.Is(err, snapshot.ErrManifest):
		a.cfg.Log.Warn("gave up on a snapshot", "height", j.offer.Height, "err", err)
		a.joining = nil
		return &abci.ResponseApplySnapshotChunk{
			Result:        abci.ResponseApplySnapshotChunk_REJECT_SNAPSHOT,
			RejectSenders: []string{r.Sender},
		}, nil
	case errors.Is(err, snapshot.ErrInvalid):
		a.cfg.Log.Warn("refused a chunk of a snapshot", "chunk", r.Index,
			"sender", r.Sender, "err", err)
		return j.retry(r), nil
	case err != nil:
		return nil, fmt.Errorf("restoring a snapshot: %w", err)
	}
	return &abci.ResponseApplySnapshotChunk{
		Result: abci.ResponseApplySnapshotChunk_ACCEPT,
	}, nil
}

// beginJoin takes the manifest and opens the ledger to restore into.
func (a *App) beginJoin(j *joining, chunk []byte) error {
	if j.restore != nil {
		return nil // again, after a later chunk of its sender was refused
	}
	m, runs, err := j.offer.Open(chunk)
	if err != nil {
		return err
	}
	j.parts, j.runs = m.Parts(), runs
	if a.ledger().Durable() >= m.Height { // of an earlier join, above what CometBFT knows
		if err := ledger.Clear(a.cfg.Store); err != nil {
			return fmt.Errorf("clearing the store for a snapshot: %w", err)
		}
	}
	led, err := ledger.Open(a.cfg.Store, ledger.Options{CrashPoint: a.cfg.CrashPoint})
	if err == nil {
		j.restore, err = led.Restore(m, &j.leaves)
	}
	return err
}

// retry asks for an invalid chunk again, from another sender. If it is a piece of a part, any of
// the pieces so far may be the invalid one.
func (j *joining) retry(r *abci.RequestApplySnapshotChunk) *abci.ResponseApplySnapshotChunk {
	resp := &abci.ResponseApplySnapshotChunk{
		Result:        abci.ResponseApplySnapshotChunk_RETRY,
		RefetchChunks: []uint32{r.Index}, RejectSenders: []string{r.Sender},
	}
	for i := 1; i < len(j.senders); i++ {
		resp.RefetchChunks = append(resp.RefetchChunks, r.Index-uint32(i))
		resp.RejectSenders = append(resp.RejectSenders, j.senders[len(j.senders)-1-i])
	}
	return resp
}

// addPiece collects a piece of a part. It returns the part after its last piece, and nil before.
func (j *joining) addPiece(run snapshot.Run, chunk []byte, sender string) ([]byte, error) {
	from, to := run.Span(int(j.parts[run.First].Size))
	if len(j.pieces) < from {
		return nil, fmt.Errorf("%w: the pieces of a part are out of order", snapshot.ErrManifest)
	}
	j.senders = append(j.senders[:run.Piece], sender)
	if len(chunk) != to-from {
		return nil, fmt.Errorf("%w: a piece has the wrong size", snapshot.ErrInvalid)
	}
	if j.pieces = append(j.pieces[:from], chunk...); run.Piece+1 < run.Pieces {
		return nil, nil
	}
	part := j.pieces
	j.pieces = nil
	return part, nil
}

// add takes a chunk of parts. Those that are there already are passed over.
func (j *joining) add(index uint32, chunk []byte, sender string) (err error) {
	if j.restore == nil {
		return fmt.Errorf("%w: a chunk before the manifest", snapshot.ErrManifest)
	}
	run := j.runs[index-1]
	if run.Pieces == 0 {
		j.senders = nil
	} else if chunk, err = j.addPiece(run, chunk, sender); chunk == nil {
		return err
	}
	for i := run.First; i < run.End; i++ {
		size := int(j.parts[i].Size)
		if len(chunk) < size {
			return fmt.Errorf("%w: a chunk is too short", snapshot.ErrInvalid)
		}
		part := chunk[:size]
		chunk = chunk[size:]
		next, ok := j.restore.Next()
		if !ok || next > i {
			continue
		}
		if next < i {
			return fmt.Errorf("%w: part %d comes before %d", snapshot.ErrManifest, i, next)
		}
		if err := j.restore.Add(part); err != nil {
			return err
		}
	}
	if len(chunk) > 0 {
		return fmt.Errorf("%w: a chunk is too long", snapshot.ErrInvalid)
	}
	return nil
}

// endJoin makes the restored checkpoint durable and stands on it.
func (a *App) endJoin(j *joining) error {
	if _, more := j.restore.Next(); more {
		return fmt.Errorf("%w: parts are missing", snapshot.ErrManifest)
	}
	if err := j.leaves.CheckHeight(j.offer.Height); err != nil {
		return err
	}
	if err := j.restore.Finish(); err != nil {
		return err
	}
	a.joining = nil
	led, x, r, err := a.openState()
	if err != nil {
		return err
	}
	hash := led.AppHash()
	if x == nil || led.Height() != j.offer.Height || !bytes.Equal(hash[:], j.offer.AppHash[:]) {
		return fmt.Errorf("the restored ledger is at height %d", led.Height())
	}
	a.stands.Store(led)
	a.state, a.genesis, a.pending, a.next = x, nil, nil, 0
	a.resident = r
	a.evict()
	a.pool.Store(nil)
	s := x.Snapshot(led.Latest())
	a.publish(s)
	a.cfg.Log.Info("restored a snapshot", "height", j.offer.Height)
	return a.advancePool(s, nil)
}
