package consensus

import (
	"errors"
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/history"
	disk "weir/ledger/store"
)

// Stores are CometBFT's blocks and state of a node that does not run.
type Stores struct {
	dbs    map[string]cmtdb.DB
	blocks *blocks.BlockStore
	states sm.Store
	trust  *history.Store
}

// storeNames are the stores that Stores opens.
var storeNames = []string{"blockstore", "state", trustStore}

// OpenStores opens the stores of a home whose node is stopped: they have one user at a time.
func OpenStores(home string) (_ *Stores, err error) {
	conf, err := loadSettings(home)
	if err != nil {
		return nil, err
	}
	backend := disk.Detected
	if found, err := disk.Detect(conf.DBDir(), disk.Detected); err == nil && found == "" {
		// The node has never run. Creating stores here would pre-empt the backend in weir.toml.
		backend = disk.BackendMemory
	}
	s := &Stores{dbs: map[string]cmtdb.DB{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	defer caught(&err)
	for _, name := range storeNames {
		db, err := (&Config{Backend: backend}).openStore(&cfg.DBContext{ID: name, Config: conf})
		if err != nil {
			return nil, err
		}
		s.dbs[name] = db
	}
	s.blocks = blocks.NewBlockStore(s.dbs["blockstore"])
	s.states = sm.NewStore(s.dbs["state"], sm.StoreOptions{DiscardABCIResponses: true})
	if s.trust, err = history.Open(s.dbs[trustStore], s.blocks, s.states); err != nil {
		return nil, err
	}
	return s, nil
}

// Close closes the stores.
func (s *Stores) Close() error {
	var errs []error
	for _, name := range storeNames {
		if db := s.dbs[name]; db != nil {
			errs = append(errs, db.Close())
		}
	}
	return errors.Join(errs...)
}

// Base is the lowest stored block, 0 when there is none.
func (s *Stores) Base() int64 { return s.blocks.Base() }

// Height is the highest stored block.
func (s *Stores) Height() int64 { return s.blocks.Height() }

// StateHeight is the height of CometBFT's state, which is that of the last stored block or of the
// one before.
func (s *Stores) StateHeight() (int64, error) {
	st, err := s.states.Load()
	if err != nil {
		return 0, fmt.Errorf("consensus: state: %w", err)
	}
	return st.LastBlockHeight, nil
}

// Block returns the block at height h.
//
// Errors: ErrNoBlock.
func (s *Stores) Block(h int64) (_ *types.Block, err error) {
	defer caught(&err)
	if b := s.blocks.LoadBlock(h); b != nil {
		return b, nil
	}
	return nil, fmt.Errorf("%w: height %d", ErrNoBlock, h)
}

// Header returns the header of the block at height h.
//
// Errors: ErrNoBlock.
func (s *Stores) Header(h int64) (_ *types.Header, err error) {
	defer caught(&err)
	if m := s.blocks.LoadBlockMeta(h); m != nil {
		return &m.Header, nil
	}
	return nil, fmt.Errorf("%w: height %d", ErrNoBlock, h)
}

// RemoveLast takes back the last block: from CometBFT's state, and from the stored blocks. The
// node fetches it from its peers again. What the validator's key has signed stays on record.
//
// CometBFT takes the version of the next header from the consensus parameters, where networks of
// version 1 have 0, and would then refuse every block of its peers. The removed block has the right
// one.
func (s *Stores) RemoveLast() error {
	last, err := s.Header(s.Height())
	if err != nil {
		return err
	}
	if _, _, err := sm.Rollback(s.blocks, s.states, true); err != nil {
		return fmt.Errorf("consensus: roll back: %w", err)
	}
	st, err := s.states.Load()
	if err == nil && st.Version.Consensus.App != last.Version.App {
		st.Version.Consensus.App = last.Version.App
		err = s.states.Save(st)
	}
	if err != nil {
		return fmt.Errorf("consensus: state: %w", err)
	}
	return s.trust.Forget(last.Height)
}

// NextVersion is the version of the rules that the next header must have.
func (s *Stores) NextVersion() (uint64, error) {
	st, err := s.states.Load()
	if err != nil {
		return 0, fmt.Errorf("consensus: state: %w", err)
	}
	return st.Version.Consensus.App, nil
}

// Request is what the application is asked to execute for a stored block: the same as in CometBFT's
// own replay, with who signed the block before.
//
// Errors: ErrNoBlock.
func (s *Stores) Request(h int64) (_ *abci.RequestFinalizeBlock, err error) {
	defer caught(&err)
	b, err := s.Block(h)
	if err != nil {
		return nil, err
	}
	st, err := s.states.Load()
	if err != nil {
		return nil, fmt.Errorf("consensus: state: %w", err)
	}
	var signers *types.ValidatorSet
	if h > st.InitialHeight {
		if signers, err = s.states.LoadValidators(h - 1); err != nil {
			return nil, fmt.Errorf("consensus: validators of height %d: %w", h-1, err)
		}
	}
	return finalizeRequest(b, signers, st.InitialHeight), nil
}

// finalizeRequest returns the request for a block. signers are the validators of the block before.
func finalizeRequest(
	b *types.Block, signers *types.ValidatorSet, initial int64,
) *abci.RequestFinalizeBlock {
	return &abci.RequestFinalizeBlock{
		Hash: b.Hash(), NextValidatorsHash: b.NextValidatorsHash,
		ProposerAddress: b.ProposerAddress, Height: b.Height, Time: b.Time,
		DecidedLastCommit: sm.BuildLastCommitInfo(b, signers, initial),
		Misbehavior:       b.Evidence.Evidence.ToABCI(), Txs: b.Txs.ToSliceOfBytes(),
	}
}

// Agreed is what the network agreed on after a block: the app hash, and the hash of the results
// of its transactions. For the last block both are this node's own.
//
// Errors: ErrNoBlock.
func (s *Stores) Agreed(h int64) (appHash, results []byte, err error) {
	if next, err := s.Header(h + 1); err == nil {
		return next.AppHash, next.LastResultsHash, nil
	}
	st, err := s.states.Load()
	if err != nil {
		return nil, nil, fmt.Errorf("consensus: state: %w", err)
	}
	if st.LastBlockHeight != h {
		return nil, nil, fmt.Errorf("%w: height %d", ErrNoBlock, h+1)
	}
	return st.AppHash, st.LastResultsHash, nil
}

// Results returns what became of the transactions of a block, nil if that is not stored.
func (s *Stores) Results(h int64) (_ []*abci.ExecTxResult, err error) {
	defer caught(&err)
	r, err := sm.NewStore(s.dbs["state"], sm.StoreOptions{}).LoadFinalizeBlockResponse(h)
	if _, missing := errors.AsType[sm.ErrNoABCIResponsesForHeight](err); missing {
		return nil, nil
	}
	return r.GetTxResults(), err
}

// ResultsHash is the hash of the results of a block's transactions.
func ResultsHash(r *abci.ResponseFinalizeBlock) []byte { return sm.TxResultsHash(r.TxResults) }

// Genesis is what the application is asked to make its first state from.
func Genesis(home string) (*abci.RequestInitChain, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return nil, err
	}
	g, err := types.GenesisDocFromFile(conf.GenesisFile())
	if err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	return initRequest(g), nil
}

func initRequest(g *types.GenesisDoc) *abci.RequestInitChain {
	params := g.ConsensusParams.ToProto()
	return &abci.RequestInitChain{
		Time: g.GenesisTime, ChainId: g.ChainID, ConsensusParams: &params,
		AppStateBytes: g.AppState, InitialHeight: g.InitialHeight,
	}
}
