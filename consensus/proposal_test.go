package consensus

import (
	"testing"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	disk "weir/ledger/store"
)

// scriptedValidator has a quorum by itself. A node with little power follows it.
type scriptedValidator struct {
	*testing.T
	types.MockPV
	follower *Detached
	ahead    time.Duration // by which each vote is later than its block
}

func newScriptedValidator(t *testing.T) *scriptedValidator {
	v, home := &scriptedValidator{T: t, MockPV: types.NewMockPV()}, memoryDir(t)
	spec := GenesisSpec{ID: "t", Time: time.Now().UTC(), AppState: []byte(`{}`)}
	key := ed25519.GenPrivKey()
	spec.Validators = []types.GenesisValidator{
		GenesisValidator("scripted", [32]byte(v.PrivKey.PubKey().Bytes()), 1000),
		GenesisValidator("follower", [32]byte(key.PubKey().Bytes()), 1),
	}
	genesis, err := spec.Genesis()
	v.must(err)
	v.must(InitDetached(home, genesis, key, false))
	v.follower, err = BuildDetached(t.Context(), Config{
		Home: home, App: &chainApp{}, Backend: disk.BackendMemory,
		DBWrap: func(_ string, db cmtdb.DB) (cmtdb.DB, error) { return db, nil },
	}, (*Detached).StartConsensus)
	v.must(err)
	t.Cleanup(func() { _ = v.follower.Stop() })
	return v
}

func (v *scriptedValidator) must(err error) {
	if v.Helper(); err != nil {
		v.Fatal(err)
	}
}

// variant changes a block, and returns bytes to append to its encoding.
type variant func(*cmtproto.Block) []byte

func original(*cmtproto.Block) []byte     { return nil }
func unknownField(*cmtproto.Block) []byte { return []byte{15 << 3, 0} }

func (v *scriptedValidator) propose(height int64, id types.BlockID, parts *types.PartSet) {
	p := types.NewProposal(height, 0, -1, id)
	signature, err := v.PrivKey.Sign(types.ProposalSignBytes("t", p.ToProto()))
	v.must(err)
	p.Signature = signature
	v.must(v.follower.State.SetProposalAndBlock(p, nil, parts, "proposer"))
}

// decide proposes one variant of the next block, votes for another, and waits for the follower.
func (v *scriptedValidator) decide(proposed, decided variant) {
	m, last := v.follower, &types.Commit{}
	st := m.State.GetState()
	height := st.LastBlockHeight + 1
	if height > 1 {
		last = m.node.BlockStore().LoadSeenCommit(height - 1)
	}
	block, err := st.MakeBlock(height, nil, last, nil, v.PrivKey.PubKey().Address())
	v.must(err)
	encode := func(change variant) (types.BlockID, *types.PartSet) {
		b, err := block.ToProto()
		v.must(err)
		suffix := change(b)
		encoded, err := b.Marshal()
		v.must(err)
		parts := types.NewPartSetFromData(append(encoded, suffix...), types.BlockPartSizeBytes)
		return types.BlockID{Hash: block.Hash(), PartSetHeader: parts.Header()}, parts
	}
	id, parts := encode(proposed)
	v.propose(height, id, parts)

	id, parts = encode(decided)
	vote := types.MakeVoteNoError(v.T, v.MockPV, "t", 0, height, 0, cmtproto.PrecommitType, id,
		block.Time.Add(time.Millisecond+v.ahead))
	vote.ExtensionSignature = nil
	_, err = m.State.AddVote(vote, "peer")
	v.must(err)
	v.must(m.State.AddProposalBlockPart(height, 0, parts.GetPart(0), "peer"))
	for end := time.Now().Add(2 * time.Minute); m.State.GetLastHeight() < height; {
		if v.must(m.Err()); time.Now().After(end) {
			v.Fatalf("the follower does not commit block %d", height)
		}
		time.Sleep(time.Millisecond)
	}
}

func TestProposalWithTheHashOfTheDecidedBlockDoesNotStopANode(t *testing.T) {
	for name, forged := range map[string]variant{
		"encoding": unknownField,
		"round":    func(b *cmtproto.Block) []byte { b.LastCommit.Round++; return nil },
		"height":   func(b *cmtproto.Block) []byte { b.LastCommit.Height++; return nil },
		"block id": func(b *cmtproto.Block) []byte {
			b.LastCommit.BlockID.PartSetHeader.Total++
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := newScriptedValidator(t)
			v.decide(forged, original) // the first block has an empty last commit
			v.decide(forged, original)
		})
	}
}

func TestProposalFromTheYear9999DoesNotStopAValidator(t *testing.T) {
	newScriptedValidator(t).decide(func(b *cmtproto.Block) []byte {
		b.Header.Time = time.Date(10000, 1, 1, 0, 0, 0, -1, time.UTC)
		return nil
	}, original)
}

func TestNodeFollowsAQuorumForAProposalThatItDiscarded(t *testing.T) {
	newScriptedValidator(t).decide(unknownField, unknownField)
}

func TestValidatorVotesAgainstABlockThatNamesAnotherProposer(t *testing.T) {
	for _, forged := range []bool{false, true} {
		v := newScriptedValidator(t)
		m, author := v.follower, v.PrivKey.PubKey().Address()
		if forged {
			author = m.book.view.address
		}
		block, err := m.State.GetState().MakeBlock(1, nil, &types.Commit{}, nil, author)
		v.must(err)
		parts, err := block.MakePartSet(types.BlockPartSizeBytes)
		v.must(err)
		v.propose(1, types.BlockID{Hash: block.Hash(), PartSetHeader: parts.Header()}, parts)
		var vote *types.Vote
		awaitTrue(t, "the follower votes", func() bool {
			vote = m.State.GetRoundState().Votes.Prevotes(0).GetByAddress(m.book.view.address)
			return vote != nil
		})
		if vote.BlockID.IsZero() != forged {
			t.Errorf("forged: %t, but the prevote is %v", forged, vote)
		}
	}
}

func TestNodeWithASlowClockFollowsButVotesAgainstNewBlocks(t *testing.T) {
	v := newScriptedValidator(t)
	m := v.follower
	v.ahead = 24 * time.Hour
	for range 3 {
		v.decide(original, original)
	}
	block, err := m.State.GetState().MakeBlock(4, nil, m.node.BlockStore().LoadSeenCommit(3), nil,
		v.PrivKey.PubKey().Address())
	v.must(err)
	parts, err := block.MakePartSet(types.BlockPartSizeBytes)
	v.must(err)
	v.propose(4, types.BlockID{Hash: block.Hash(), PartSetHeader: parts.Header()}, parts)
	var vote *types.Vote
	awaitTrue(t, "the follower votes", func() bool {
		vote = m.State.GetRoundState().Votes.Prevotes(0).GetByAddress(m.book.view.address)
		return vote != nil
	})
	if !vote.BlockID.IsZero() {
		t.Errorf("the prevote is %v", vote)
	}
}

func TestOnlyOneSplitOfABlockIsCanonical(t *testing.T) {
	const size = types.BlockPartSizeBytes
	block := types.MakeBlock(1, []types.Tx{make([]byte, 2*size)}, &types.Commit{}, nil)
	for _, partSize := range []uint32{size - 1, size, size + 1} {
		parts, err := block.MakePartSet(partSize)
		if err == nil {
			err = checkEncoding(block, parts)
		}
		if (err == nil) != (partSize == size) {
			t.Errorf("parts of %d bytes: %v", partSize, err)
		}
	}
}
