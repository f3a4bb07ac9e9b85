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

// Errors of stores that do not fit together.
var (
	// ErrUnfit is a state that CometBFT would not start with: it has to be that of the last stored
	// block, or of the one before. Fit mends it.
	ErrUnfit = errors.New("consensus: data/state.db and data/blockstore.db do not match")
	// ErrBlocksLost are blocks that are not here any more, and that have to come from elsewhere.
	ErrBlocksLost = errors.New("consensus: blocks are missing")
)

// CheckFit tells whether CometBFT can start with these stores and execute the blocks above a height
// again.
//
// Errors: ErrUnfit.
func (s *Stores) CheckFit(above int64) (err error) {
	defer caught(&err)
	last := s.Height()
	st, err := s.states.Load()
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnfit, err)
	}
	at := st.LastBlockHeight
	if at != last && at != last-1 {
		return fmt.Errorf("%w: the state is from block %d, but the last stored block is %d",
			ErrUnfit, at, last)
	}
	if last == 0 {
		return nil
	}
	if above > at { // the application is one block ahead, whose results CometBFT has to know
		if _, err := s.states.LoadLastFinalizeBlockResponse(above); err != nil {
			return fmt.Errorf("%w: results of block %d: %w", ErrUnfit, above, err)
		}
	}
	for _, h := range []int64{max(above, s.Base()), at, at + 1, at + 2} {
		if h < max(s.Base(), 1) {
			continue
		}
		if _, err := s.states.LoadValidators(h); err != nil {
			return fmt.Errorf("%w: validators of height %d: %w", ErrUnfit, h, err)
		}
	}
	return nil
}

// CheckBlocks reads the stored blocks above a height, from the last one down, and returns the
// highest that is missing or not the one that its successor names; 0: none.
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

// ForgetBlocks makes the lowest stored block the one after a height, as pruning does. The stores
// have to be opened again.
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

// Fit brings CometBFT's state to the block before the last stored one, so that a start executes
// that block again, and returns its height. The state follows from the headers, but for changes of
// the validators that nobody has noted yet: blocks above such a change are removed.
//
// Errors: ErrBlocksLost when no other node could bring the blocks that are missing or would go.
func (s *Stores) Fit(home string) (height int64, err error) {
	defer caught(&err)
	conf, err := loadSettings(home)
	if err != nil {
		return 0, err
	}
	who, err := loadSigner(conf)
	if err != nil && !errors.Is(err, ErrSigning) { // only the key is needed
		return 0, err
	}
	st, err := s.known(conf.GenesisFile())
	if err != nil {
		return 0, err
	}
	alone := st.Validators.Size() == 1 &&
		st.Validators.HasAddress(who.Address())
	to := s.Height() - 1
	if st.LastBlockHeight > to+1 {
		if alone {
			return 0, fmt.Errorf("%w: the last one is %d of %d, and no other validator has the rest",
				ErrBlocksLost, to+1, st.LastBlockHeight)
		}
		if to < st.InitialHeight {
			_, err = s.first(conf.GenesisFile())
			return 0, err
		}
		if *st, err = (&stores{s.blocks, s.states}).stateAt(to); err != nil {
			return 0, err
		}
		return to, s.states.Save(*st)
	}
	quick := sm.NewStore(unsynced{s.dbs["state"]}, sm.StoreOptions{})
	for st.LastBlockHeight < to {
		next, err := s.follow(st)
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

// known returns the state that is stored, or that of genesis when there is none that can be used
// and all blocks are here.
func (s *Stores) known(genesis string) (*sm.State, error) {
	st, err := s.states.Load()
	if err == nil && st.LastBlockHeight > 0 {
		if _, err = s.states.LoadValidators(st.LastBlockHeight + 1); err == nil {
			_, err = s.states.LoadValidators(max(s.Base(), 1))
		}
		if err == nil {
			return &st, nil
		}
	}
	return s.first(genesis)
}

// first makes the state that the first block is executed on.
func (s *Stores) first(genesis string) (*sm.State, error) {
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

// follow returns the state after the next block, as executing it did: the header after it has the
// app hash. It is nil if that block has changed the validators and nobody has noted how.
func (s *Stores) follow(st *sm.State) (*sm.State, error) {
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

// unsynced is a store whose writes wait for a later one to be synced.
type unsynced struct{ cmtdb.DB }

func (u unsynced) SetSync(key, value []byte) error { return u.Set(key, value) }
func (u unsynced) NewBatch() cmtdb.Batch           { return unsyncedBatch{u.DB.NewBatch()} }

type unsyncedBatch struct{ cmtdb.Batch }

func (b unsyncedBatch) WriteSync() error { return b.Write() }
