package backup

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"weir/consensus"
	"weir/node/home"
)

// Archived describes the history in a folder.
type Archived struct {
	From     int64     `json:"from"` // the oldest state; 0 is the genesis
	To       int64     `json:"to"`   // the last block
	Added    int64     `json:"blocks_added"`
	Erasures []Erasure `json:"erasures,omitempty"` // whose rows the folder still has
	Dropped  bool      `json:"dropped,omitempty"`  // earlier history was deleted, for an erasure
}

// archiver adds a node's new blocks to a folder that has a backup of its last checkpoint.
type archiver struct {
	Options
	chain      *consensus.Stores
	index      *archiveIndex
	checkpoint int64
	previous   int64 // the latest checkpoint that is known before it
	top        int64 // the last executed block
	result     Archived
}

func archive(ctx context.Context, o Options, from *export) (_ *Archived, err error) {
	gen, at, changes := from.genesis, from.version, from.changes
	if _, err := consensus.NewArchiveVerifier(gen.File, changes); err != nil {
		return nil, fmt.Errorf("%w: archive a node that has followed the network from its start", err)
	}
	a := &archiver{Options: o, checkpoint: int64(at.Height())}
	backups, err := Heights(o.To)
	if err != nil {
		return nil, err
	}
	if a.previous, err = from.previousCheckpoint(backups); err != nil {
		return nil, err
	}
	if a.chain, err = consensus.OpenStores(o.Home); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, a.chain.Close()) }()
	if a.top, err = a.chain.StateHeight(); err != nil {
		return nil, err
	}
	if err := a.open(gen); err != nil {
		return nil, err
	}
	if err := a.settleErasures(ctx, from); err != nil {
		return nil, err
	}
	if err := a.copyBlocks(ctx); err != nil {
		return nil, err
	}
	x := a.index
	if !slices.Contains(x.States, a.checkpoint) {
		x.States = append(x.States, a.checkpoint)
	}
	a.result.From, a.result.To, a.result.Erasures = x.States[0], x.Last, x.Erasures
	return &a.result, x.save(o.To)
}

// startAt begins a new history after a state.
func (a *archiver) startAt(state, last int64) {
	a.index = &archiveIndex{Format: archiveFormat, States: []int64{state}, Last: last}
}

// open reads or creates the index, and checks that the node's blocks continue it. The history of a
// successor network starts at a checkpoint, since its genesis file does not contain its state.
func (a *archiver) open(g *home.Genesis) (err error) {
	base := a.chain.Base()
	switch a.index, err = readIndex(a.To); {
	case errors.Is(err, fs.ErrNotExist) && base == g.Initial && g.Origin == nil:
		a.startAt(0, g.Initial-1)
	case errors.Is(err, fs.ErrNotExist):
		a.startAt(a.checkpoint, a.checkpoint)
	case err != nil:
		return err
	}
	last := a.index.Last
	if base > last+1 {
		return fmt.Errorf("the node has pruned blocks %d to %d: archive a node that has them, or start "+
			"a new directory and back up more often than history_blocks", last+1, base-1)
	}
	if a.top < last || a.checkpoint < slices.Max(a.index.States) {
		return fmt.Errorf("the node is behind the archive, which ends at block %d: try later", last)
	}
	next, err := a.chain.Header(last + 1)
	if err == nil && a.index.LastHash != "" && next.LastBlockID.Hash.String() != a.index.LastHash {
		return fmt.Errorf("the node's block %d differs from the archived one: the network has forked "+
			"or was rolled back, so start a new directory", last)
	}
	return nil
}

func (a *archiver) copyBlocks(ctx context.Context) error {
	x := a.index
	total := uint64(a.top - x.Last)
	var segment []byte
	for h := x.Last + 1; h <= a.top; h++ {
		b, err := a.chain.Block(h)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		record, err := a.chain.ArchiveRecord(b)
		if err != nil {
			return err
		}
		segment = append(binary.BigEndian.AppendUint32(segment, uint32(len(record))), record...)
		if len(segment) >= segmentBytes || h == a.top {
			if err := write(segmentPath(a.To, x.Last+1), segment); err != nil {
				return err
			}
			x.Segments, segment = append(x.Segments, x.Last+1), segment[:0]
			x.Last, x.LastHash = h, b.Hash().String()
		}
		if a.result.Added++; a.BlockProgress != nil {
			a.BlockProgress(uint64(a.result.Added), total)
		}
	}
	return nil
}
