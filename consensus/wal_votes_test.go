package consensus

import (
	"bytes"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Validators equivocate, and peers claim quorums at random moments.
func TestReplayCountsTheSameVotesInTheSameOrder(t *testing.T) {
	const height, rounds = 3, 4
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	validators, keys := types.RandValidatorSet(4, 1)
	blocks := []types.BlockID{{}}
	for i := range byte(2) {
		hash := bytes.Repeat([]byte{i}, 32)
		blocks = append(blocks,
			types.BlockID{Hash: hash, PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash}})
	}
	path := filepath.Join(t.TempDir(), "wal")
	inner, err := cs.NewWAL(path)
	must(err)
	defer inner.Group().Close()
	wal := &countedVotesWAL{WAL: inner}
	must(wal.Write(cs.EndHeightMessage{Height: height - 1}))

	live := cstypes.NewHeightVoteSet("t", height, validators)
	live.SetRound(rounds)
	var want, got []string
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		i, kind := rng.Int32N(4), cmtproto.PrevoteType+cmtproto.SignedMsgType(rng.IntN(2))
		v := types.MakeVoteNoError(t, keys[i], "t", i, height, rng.Int32N(rounds), kind,
			blocks[rng.IntN(len(blocks))], time.Unix(1, 0))
		if v.ExtensionSignature = nil; rng.IntN(10) == 0 {
			_ = live.SetPeerMaj23(v.Round, kind, "peer", v.BlockID) // only its first claim counts
		}
		info := &cmtcons.MsgInfo{PeerID: strings.Repeat("a", 40)}
		info.Msg.Sum = &cmtcons.Message_Vote{Vote: &cmtcons.Vote{Vote: v.ToProto()}}
		m, err := cs.WALFromProto(&cmtcons.WALMessage{Sum: &cmtcons.WALMessage_MsgInfo{MsgInfo: info}})
		must(err)
		must(wal.Write(m))
		if added, _ := live.AddVote(v, "peer", false); added {
			wal.counted(peerVote(m))
			want = append(want, v.String())
		}
	}
	must(wal.FlushAndSync())
	if len(want) <= 2*rounds*len(keys) {
		t.Fatal("no conflicting vote was counted")
	}

	replayed := cstypes.NewHeightVoteSet("t", height, validators)
	votes, err := loggedVotes(path, height)
	must(err)
	must(claimQuorums(replayed, votes))
	for _, v := range votes {
		if added, _ := replayed.AddVote(v, "peer", false); added {
			got = append(got, v.String())
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the replay counts\n%q, want\n%q", got, want)
	}
}
