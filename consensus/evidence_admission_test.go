package consensus

import (
	"bytes"
	"strings"
	"testing"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// duplicateVote returns evidence against the validator, with the given unsigned padding.
func (v *scriptedValidator) duplicateVote(height int64, padding int) types.Evidence {
	b, err := v.follower.LightBlock(height)
	v.must(err)
	vote := func(block byte) *types.Vote {
		id := b.Commit.BlockID
		id.Hash = bytes.Repeat([]byte{block}, 32)
		return types.MakeVoteNoError(v.T, v.MockPV, "t", 0, height, 0, cmtproto.PrecommitType, id, b.Time)
	}
	e, err := types.NewDuplicateVoteEvidence(vote(1), vote(2), b.Time, b.ValidatorSet)
	v.must(err)
	e.VoteA.Extension = make([]byte, padding)
	return e
}

// refuses checks that the follower does not queue the evidence, but accepts it in a block.
func (v *scriptedValidator) refuses(e types.Evidence, reason string) {
	v.Helper()
	pool := v.follower.node.EvidencePool()
	if err := pool.AddEvidence(e); err == nil || !strings.Contains(err.Error(), reason) {
		v.Errorf("got %v, want %q", err, reason)
	}
	v.must(pool.CheckEvidence(types.EvidenceList{e}))
}

func TestVariantsOfEvidenceCannotFillThePool(t *testing.T) {
	v := newScriptedValidator(t)
	v.decide(original, original)
	pool := v.follower.node.EvidencePool()
	sample := types.EvidenceData{Evidence: types.EvidenceList{v.duplicateVote(1, 200)}}
	largest := 200 + maxDuplicateVoteBytes - int(sample.ByteSize())
	v.refuses(v.duplicateVote(1, largest+1), "the limit is 1024")
	for i := range maxPendingPerValidator {
		v.must(pool.AddEvidence(v.duplicateVote(1, largest-i)))
	}
	v.refuses(v.duplicateVote(1, 0), "16 duplicate votes")
}

func TestJoinedNodeDoesNotProposeEvidenceThatMayBeCommitted(t *testing.T) {
	v := newScriptedValidator(t)
	v.decide(original, original)
	v.decide(original, original)
	v.must(v.follower.evidence.setSnapshotHeight(2))
	v.refuses(v.duplicateVote(1, 0), "starts at height 2")
	v.must(v.follower.node.EvidencePool().AddEvidence(v.duplicateVote(2, 0)))
}

func TestStalePendingEvidenceIsNeitherProposedNorAccepted(t *testing.T) {
	for _, expired := range []bool{false, true} {
		v := newScriptedValidator(t)
		v.decide(original, original)
		m, e := v.follower, v.duplicateVote(1, 0)
		executor := *privateField(m.State, "blockExec").(**sm.BlockExecutor)
		pool := *privateField(executor, "evpool").(*sm.EvidencePool)
		v.must(pool.AddEvidence(e))
		record, err := m.evidence.Get(evidenceKey(pendingPrefix, e))
		v.must(err)
		if pending, _ := pool.PendingEvidence(-1); len(pending) != 1 || record == nil {
			t.Fatalf("pending: %v", pending)
		}

		st, committed := m.State.GetState(), types.EvidenceList{e}
		if st.LastBlockHeight++; expired {
			st.LastBlockHeight, st.LastBlockTime, committed = 1e6, time.Now().AddDate(1, 0, 0), nil
		}
		pool.Update(st, committed)
		// As if the evidence had been queued just too late for that update.
		v.must(m.evidence.Set(evidenceKey(pendingPrefix, e), record))
		*privateField(m.node.EvidencePool(), "evidenceSize").(*uint32) = 1

		err = pool.CheckEvidence(types.EvidenceList{e})
		if pending, _ := pool.PendingEvidence(-1); err == nil || len(pending) > 0 {
			t.Errorf("expired: %t; accepted: %t; proposed: %d", expired, err == nil, len(pending))
		}
	}
}
