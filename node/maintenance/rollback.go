package maintenance

import (
	"errors"
	"fmt"

	"weir/consensus"
	"weir/ledger"
	"weir/ledger/store"
	"weir/node/home"
)

// RollbackReport says how a home was moved back.
type RollbackReport struct {
	From       uint64 `json:"from"`       // the newest checkpoint before
	Checkpoint uint64 `json:"checkpoint"` // the newest checkpoint now
	Blocks     int64  `json:"blocks"`     // the last stored block now
	Removed    int64  `json:"removed"`    // blocks that were removed
	Execute    int64  `json:"execute"`    // blocks that the next start executes again
}

// Rollback moves the ledger of a stopped node back to its newest checkpoint at or below a height,
// or, with height 0, to the one before the newest. The next start executes CometBFT's stored
// blocks above it again. With hard, blocks above the height are removed too, from CometBFT's state
// and from its blocks, and the next start fetches them from peers.
//
// Errors: ErrRunning, ErrEmpty, those of the stores. Nothing is changed when there is no such
// checkpoint, or a block above it is not stored any more.
func Rollback(dir string, height uint64, hard bool) (r *RollbackReport, err error) {
	chain, err := consensus.OpenStores(dir)
	if err != nil {
		return nil, home.Running(dir, err)
	}
	defer func() { err = errors.Join(err, chain.Close()) }()
	kv, err := home.OpenStore(dir, store.Options{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	heights, err := ledger.Checkpoints(kv)
	if err != nil {
		return nil, err
	}
	if r, err = planRollback(heights, height, chain); err != nil {
		return nil, err
	}
	if err := chain.CheckConsistent(int64(r.Checkpoint)); err != nil {
		// the node would not start afterwards
		return nil, fmt.Errorf("%w\n%s", err, repairRemedy(dir))
	}
	if hard { // CometBFT first: a ledger that is behind it is what a crash leaves
		for height > 0 && chain.Height() > int64(height) {
			if err := chain.RemoveLast(); err != nil {
				return nil, err
			}
			r.Removed++
		}
	}
	// Whatever the window is, nothing older goes.
	l, err := ledger.Open(kv, ledger.Options{
		Below: r.Checkpoint + 1, Window: ^uint64(0), CacheBytes: toolCache,
	})
	if err != nil {
		return nil, err
	}
	if l.Durable() != r.Checkpoint {
		return nil, fmt.Errorf("checkpoint %d is damaged (%w); moved the ledger to %d instead",
			r.Checkpoint, l.Damage(), l.Durable())
	}
	r.Blocks = chain.Height()
	r.Execute = r.Blocks - int64(r.Checkpoint)
	return r, nil
}

// planRollback chooses the checkpoint.
func planRollback(heights []uint64, height uint64, chain *consensus.Stores) (
	*RollbackReport, error,
) {
	if len(heights) == 0 {
		return nil, errors.New("there is no checkpoint to go back to yet: " +
			"each start executes all blocks again")
	}
	r := &RollbackReport{From: heights[len(heights)-1]}
	for i, h := range heights {
		if height == 0 && i < len(heights)-1 || height > 0 && h <= height {
			r.Checkpoint = h
		}
	}
	switch {
	case r.Checkpoint == 0:
		return nil, fmt.Errorf(
			"there is no checkpoint at or below that height; there are checkpoints at heights %v", heights)
	case int64(r.Checkpoint) < chain.Base()-1:
		return nil, fmt.Errorf("blocks from %d on are needed, but are stored only from %d on",
			r.Checkpoint+1, chain.Base())
	}
	return r, nil
}
