package consensus

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Seed 30346 of the deterministic cluster restarts a validator in this situation.
func TestReplayFindsAQuorumThatIncludesAnEquivocator(t *testing.T) {
	const height, round = 3, 2
	set, keys := types.RandValidatorSet(4, 1)
	hash := bytes.Repeat([]byte{1}, 32)
	block := types.BlockID{Hash: hash, PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash}}
	vote := func(i int32, kind cmtproto.SignedMsgType, id types.BlockID) *types.Vote {
		return types.MakeVoteNoError(t, keys[i], "t", i, height, round, kind, id, time.Now())
	}

	var logged cmtcons.Message
	logged.Sum = &cmtcons.Message_Vote{
		Vote: &cmtcons.Vote{Vote: vote(3, cmtproto.PrecommitType, block).ToProto()},
	}
	own, err := cs.WALFromProto(&cmtcons.WALMessage{
		Sum: &cmtcons.WALMessage_MsgInfo{MsgInfo: &cmtcons.MsgInfo{Msg: logged}},
	})
	var wal bytes.Buffer
	for _, m := range []cs.WALMessage{cs.EndHeightMessage{Height: height - 1}, own} {
		if err == nil {
			err = cs.NewWALEncoder(&wal).Encode(&cs.TimedWALMessage{Time: time.Now(), Msg: m})
		}
	}
	path := filepath.Join(t.TempDir(), "wal")
	if err != nil || os.WriteFile(path, wal.Bytes(), 0o600) != nil {
		t.Fatal("cannot write the WAL: ", err)
	}

	for _, claim := range []bool{false, true} {
		votes := cstypes.NewHeightVoteSet("t", height, set)
		precommits, err := ownPrecommits(path, height)
		if err == nil && claim {
			err = claimQuorums(votes, precommits)
		}
		votes.SetRound(round + 1)
		_, _ = votes.AddVote(vote(0, cmtproto.PrevoteType, types.BlockID{}), "peer", false)
		for _, i := range []int32{0, 1, 3} {
			_, _ = votes.AddVote(vote(i, cmtproto.PrevoteType, block), "peer", false)
		}
		if found := votes.Prevotes(round).HasTwoThirdsMajority(); err != nil || found != claim {
			t.Errorf("with a claim: %t; quorum: %t; %v", claim, found, err)
		}
	}
}
