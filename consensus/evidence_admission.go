package consensus

import (
	"bytes"
	"encoding/binary"
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// Prefixes of keys in the evidence store.
const (
	committedPrefix = 0x00
	pendingPrefix   = 0x01
	snapshotPrefix  = 0x80 // added by Weir, for setSnapshotHeight
)

// Limits on evidence of duplicate votes. Not all fields of a vote are signed, so anyone can derive
// any number of variants, of any size, from one such pair.
const (
	maxDuplicateVoteBytes  = 1 << 10
	maxPendingPerValidator = 16
)

// evidenceStore refuses to queue evidence that would exhaust the node or spoil its proposals.
// CometBFT ignores that error while it validates a block, so the same blocks remain valid.
type evidenceStore struct {
	cmtdb.DB
	states sm.Store
}

// Set implements cmtdb.DB.
func (s evidenceStore) Set(key, value []byte) error {
	if key[0] == pendingPrefix {
		if err := s.admit(value); err != nil {
			return err
		}
	}
	return s.DB.Set(key, value)
}

func (s evidenceStore) admit(encoded []byte) error {
	var e cmtproto.Evidence
	if err := e.Unmarshal(encoded); err != nil {
		return err
	}
	st, err := s.states.Load()
	if err != nil {
		return err
	}
	limit := st.ConsensusParams.Evidence.MaxBytes
	height := e.GetLightClientAttackEvidence().GetCommonHeight()
	vote := e.GetDuplicateVoteEvidence().GetVoteA()
	if vote != nil {
		limit, height = min(limit, maxDuplicateVoteBytes), vote.Height
	}
	// A proposer takes nothing after the first item that does not fit.
	if size := (&cmtproto.EvidenceList{Evidence: []cmtproto.Evidence{e}}).Size(); int64(size) > limit {
		return fmt.Errorf("the evidence has %d bytes, and the limit is %d", size, limit)
	}
	if err := s.checkSnapshotHeight(height); err != nil || vote == nil {
		return err
	}
	return s.checkPendingCount(vote.ValidatorAddress)
}

// setSnapshotHeight records that the node does not know the evidence in the blocks up to a height.
func (s evidenceStore) setSnapshotHeight(height int64) error {
	return s.SetSync([]byte{snapshotPrefix}, binary.AppendVarint(nil, height))
}

// initSnapshotHeight covers a new home, a restored backup and the store of an earlier release.
func (s evidenceStore) initSnapshotHeight(height int64) error {
	if known, err := s.Has([]byte{snapshotPrefix}); known || err != nil {
		return err
	}
	return s.setSnapshotHeight(height)
}

// checkSnapshotHeight refuses evidence that may be in a block that the node has skipped. Its peers
// would reject every proposal that repeats it.
func (s evidenceStore) checkSnapshotHeight(height int64) error {
	stored, err := s.Get([]byte{snapshotPrefix})
	if joined, _ := binary.Varint(stored); height < joined {
		return fmt.Errorf("this node's record of evidence starts at height %d, so it cannot tell "+
			"whether that of height %d is new. Submit it to another node", joined, height)
	}
	return err
}

func (s evidenceStore) checkPendingCount(validator types.Address) error {
	it, err := cmtdb.IteratePrefix(s.DB, []byte{pendingPrefix})
	if err != nil {
		return err
	}
	defer it.Close()
	for n := 0; it.Valid(); it.Next() {
		var e cmtproto.Evidence
		if err := e.Unmarshal(it.Value()); err != nil {
			return err
		}
		if bytes.Equal(e.GetDuplicateVoteEvidence().GetVoteA().GetValidatorAddress(), validator) {
			n++
		}
		if n == maxPendingPerValidator {
			return fmt.Errorf("%d duplicate votes of validator %v are already pending", n, validator)
		}
	}
	return it.Error()
}
