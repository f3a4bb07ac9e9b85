package consensus

import (
	"bytes"
	"errors"
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"
	cmtstate "github.com/cometbft/cometbft/proto/tendermint/state"
	cmtstore "github.com/cometbft/cometbft/proto/tendermint/store"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
	"github.com/cometbft/cometbft/version"
)

// Errors for inconsistent stores.
var (
	// ErrStoreMismatch means that CometBFT would refuse to start, because its state is not that of the
	// last stored block or of the one before. Reconcile repairs this.
	ErrStoreMismatch = errors.New("consensus: data/state.db and data/blockstore.db do not match")
	// ErrBlocksLost means that required blocks are missing and must be obtained from another node or a
	// backup.
	ErrBlocksLost = errors.New("consensus: blocks are missing")
)

// CheckConsistent verifies that CometBFT can start with these stores and replay the blocks above a
// height.
//
// Errors: ErrStoreMismatch.
func (s *Stores) CheckConsistent(above int64) (err error) {
	defer caught(&err)
	last := s.Height()
	st, err := s.states.Load()
	if err != nil {
		return fmt.Errorf("%w: %w", ErrStoreMismatch, err)
	}
	at := st.LastBlockHeight
	if at != last && at != last-1 {
		return fmt.Errorf("%w: the state is from block %d, but the last stored block is %d",
			ErrStoreMismatch, at, last)
	}
	if last == 0 {
		return nil
	}
	if above > at { // The application is one block ahead, so CometBFT needs that block's results.
		if _, err := s.states.LoadLastFinalizeBlockResponse(above); err != nil {
			return fmt.Errorf("%w: results of block %d: %w", ErrStoreMismatch, above, err)
		}
	}
	for _, h := range []int64{max(above, s.Base()), at, at + 1, at + 2} {
		if h < max(s.Base(), 1) {
			continue
		}
		if _, err := s.states.LoadValidators(h); err != nil {
			return fmt.Errorf("%w: validators of height %d: %w", ErrStoreMismatch, h, err)
		}
	}
	return nil
}

// CheckBlocks reads the stored blocks above a height, newest first. It returns the height of the
// first block that is missing or does not match the hash in its successor, or 0 if all are intact.
func (s *Stores) CheckBlocks(above int64) (missing int64, err error) {
	defer caught(&err)
	var id types.BlockID
	for h := s.Height(); h > above && h >= max(s.Base(), 1); h-- {
		b, meta := s.blocks.LoadBlock(h), s.blocks.LoadBlockMeta(h)
		if b == nil || meta == nil || !bytes.Equal(b.Hash(), meta.BlockID.Hash) ||
			len(id.Hash) > 0 && !id.Equals(meta.BlockID) {
			return h, nil
		}
		id = b.LastBlockID
	}
	return 0, nil
}

// ForgetBlocks raises the base of the block store to height+1, as pruning does. The stores must be
// reopened afterwards.
func (s *Stores) ForgetBlocks(height int64) (err error) {
	defer caught(&err)
	batch := s.dbs["blockstore"].NewBatch()
	defer batch.Close()
	blocks.SaveBlockStoreStateBatch(&cmtstore.BlockStoreState{
		Base: height + 1, Height: s.Height(),
	}, batch)
	if err := batch.WriteSync(); err != nil {
		return fmt.Errorf("consensus: block store: %w", err)
	}
	return nil
}

// Reconcile moves CometBFT's state to the block before the last stored one, so that the next start
// replays the last block. It returns the height of the new state. The state is derived from the
// stored headers. If that requires a validator set change that was never recorded, the blocks after
// the change are removed.
//
// Errors: ErrBlocksLost if no other node could supply the blocks that are missing or would be
// removed.
func (s *Stores) Reconcile(home string) (height int64, err error) {
	defer caught(&err)
	conf, signer, err := signerOf(home)
	if err != nil && !errors.Is(err, ErrSigning) { // only the key is needed
		return 0, err
	}
	st, err := s.loadState(conf.GenesisFile())
	if err != nil {
		return 0, err
	}
	alone := st.Validators.Size() == 1 &&
		st.Validators.HasAddress(signer.Address())
	to := s.Height() - 1
	if st.LastBlockHeight > to+1 {
		if alone {
			return 0, fmt.Errorf("%w: the last one is %d of %d, and no other validator has the rest",
				ErrBlocksLost, to+1, st.LastBlockHeight)
		}
		if to < st.InitialHeight {
			_, err = s.genesisState(conf.GenesisFile())
			return 0, err
		}
		if *st, err = (&stores{s.blocks, s.states}).stateAt(to); err != nil {
			return 0, err
		}
		return to, s.states.Save(*st)
	}
	quick := sm.NewStore(unsynced{s.dbs["state"]}, sm.StoreOptions{})
	for st.LastBlockHeight < to {
		next, err := s.nextState(st)
		if err != nil {
			return 0, err
		}
		if next == nil {
			break
		}
		if err := quick.Save(*next); err != nil {
			return 0, fmt.Errorf("consensus: state: %w", err)
		}
		st = next
	}
	for !alone && s.Height() > st.LastBlockHeight+1 {
		if err := s.blocks.DeleteLatestBlock(); err != nil {
			return 0, fmt.Errorf("consensus: removing a block: %w", err)
		}
	}
	if s.Height() > st.LastBlockHeight+1 {
		return 0, fmt.Errorf("%w: the blocks above %d are unusable", ErrBlocksLost, st.LastBlockHeight)
	}
	return st.LastBlockHeight, s.states.Save(*st)
}

// loadState returns the stored state. If that is unusable, it falls back on the genesis state,
// which requires all blocks.
func (s *Stores) loadState(genesis string) (*sm.State, error) {
	st, err := s.states.Load()
	if err == nil && st.LastBlockHeight > 0 {
		if _, err = s.states.LoadValidators(st.LastBlockHeight + 1); err == nil {
			_, err = s.states.LoadValidators(max(s.Base(), 1))
		}
		if err == nil {
			return &st, nil
		}
	}
	return s.genesisState(genesis)
}

// genesisState builds and stores the state on which the first block is executed.
func (s *Stores) genesisState(genesis string) (*sm.State, error) {
	g, err := types.GenesisDocFromFile(genesis)
	if err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	st, err := sm.MakeGenesisState(g)
	if err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	first := s.blocks.LoadBlockMeta(st.InitialHeight)
	if first == nil || s.Base() > st.InitialHeight {
		return nil, fmt.Errorf("%w: they are stored only from %d on, but the state must be built"+
			" from the first", ErrBlocksLost, s.Base())
	}
	st.AppHash, st.LastResultsHash = first.Header.AppHash, first.Header.LastResultsHash
	st.Version.Consensus = first.Header.Version
	st.ConsensusParams.Version.App = first.Header.Version.App
	return &st, s.states.Save(st)
}

// nextState derives the state after the next block without executing it, using the app hash in the
// following header. It returns nil if the block changed the validator set and the new set was not
// recorded.
func (s *Stores) nextState(st *sm.State) (*sm.State, error) {
	h := max(st.LastBlockHeight+1, st.InitialHeight)
	block, after := s.blocks.LoadBlockMeta(h), s.blocks.LoadBlockMeta(h+1)
	if block == nil || after == nil {
		return nil, fmt.Errorf("%w: block %d or %d", ErrBlocksLost, h, h+1)
	}
	next := st.Copy()
	next.LastBlockHeight, next.LastBlockID = h, block.BlockID
	next.LastBlockTime = block.Header.Time
	next.AppHash, next.LastResultsHash = after.Header.AppHash, after.Header.LastResultsHash
	next.LastValidators, next.Validators = st.Validators.Copy(), st.NextValidators.Copy()
	next.NextValidators = st.NextValidators.CopyIncrementProposerPriority(1)
	if !bytes.Equal(next.NextValidators.Hash(), after.Header.NextValidatorsHash) {
		t, err := s.trust.At(h + 2)
		if err != nil || t == nil {
			return nil, err
		}
		next.NextValidators, next.LastHeightValidatorsChanged = t.First.ValidatorSet, h+2
	}
	next.Version = cmtstate.Version{
		Consensus: after.Header.Version, Software: version.TMCoreSemVer,
	}
	if app := after.Header.Version.App; next.ConsensusParams.Version.App != app {
		next.ConsensusParams.Version.App, next.LastHeightConsensusParamsChanged = app, h+1
	}
	return &next, nil
}

// unsynced wraps a database so that synced writes skip the sync. A later synced write makes them
// durable.
type unsynced struct{ cmtdb.DB }

func (u unsynced) SetSync(key, value []byte) error { return u.Set(key, value) }
func (u unsynced) NewBatch() cmtdb.Batch           { return unsyncedBatch{u.DB.NewBatch()} }

type unsyncedBatch struct{ cmtdb.Batch }

func (b unsyncedBatch) WriteSync() error { return b.Write() }
