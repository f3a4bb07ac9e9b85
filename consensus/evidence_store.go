package consensus

import (
	"slices"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/evidence"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// openEvidence prepares the store in which CometBFT records which evidence of misbehaviour is
// pending and which is committed.
//
// A block that repeats committed evidence is invalid, so nodes must agree on that record. CometBFT
// neither syncs it nor updates it when it replays the last block. After a crash, a node would
// propose the evidence again until it expires, and its peers would reject each of those blocks.
func openEvidence(db, blockDB cmtdb.DB, states sm.Store) (_ cmtdb.DB, err error) {
	defer caught(&err)
	db = synced{db}
	st, err := states.Load()
	if err == nil {
		err = evidenceStore{db, states}.initSnapshotHeight(st.LastBlockHeight)
	}
	if err != nil || st.LastBlockHeight == 0 {
		return db, err
	}
	stored := blocks.NewBlockStore(blockDB)
	pool, err := evidence.NewPool(db, oneBlockEarlier{states}, stored)
	if err != nil {
		return nil, err
	}
	// Pending evidence can be in any later block if an earlier release has lost its record.
	pending, _ := pool.PendingEvidence(-1)
	from := st.LastBlockHeight
	for _, e := range pending {
		from = min(from, e.Height())
	}
	var committed types.EvidenceList
	none := committed.Hash()
	for h := max(from, stored.Base()); h <= min(st.LastBlockHeight, stored.Height()); h++ {
		if meta := stored.LoadBlockMeta(h); meta == nil || slices.Equal(meta.Header.EvidenceHash, none) {
			continue
		}
		if b := stored.LoadBlock(h); b != nil {
			committed = append(committed, b.Evidence.Evidence...)
		}
	}
	pool.Update(st, committed)
	return db, nil
}

// oneBlockEarlier lets an evidence pool be updated with the stored state, which it would otherwise
// refuse as not new.
type oneBlockEarlier struct{ sm.Store }

func (s oneBlockEarlier) Load() (sm.State, error) {
	st, err := s.Store.Load()
	st.LastBlockHeight--
	return st, err
}
