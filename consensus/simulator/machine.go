package simulator

import (
	"context"
	"fmt"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/p2p"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/consensus"
)

// Machine is a simulated node. Its caller carries the messages: either those that Gossip selects,
// which is deterministic, or those that its reactors send.
type Machine struct{ *consensus.Detached }

// Start starts a machine whose votes carry the time of a clock that is ahead by skew. A negative
// skew makes it faulty: its votes can precede their block.
func Start(ctx context.Context, c consensus.Config, skew time.Duration) (*Machine, error) {
	return build(ctx, c, skew, (*consensus.Detached).StartConsensus)
}

// StartWithReactors is Start for a machine that runs all the reactors of a node. They draw from the
// runtime's randomness, so a run cannot be repeated exactly. See Connect.
func StartWithReactors(ctx context.Context, c consensus.Config, skew time.Duration) (
	*Machine, error,
) {
	return build(ctx, c, skew, func(d *consensus.Detached) error { return d.StartReactors(c.App) })
}

func build(
	ctx context.Context, c consensus.Config, skew time.Duration,
	start func(*consensus.Detached) error,
) (*Machine, error) {
	d, err := consensus.BuildDetached(ctx, c, func(d *consensus.Detached) error {
		d.State.SetPrivValidator(skewedSigner{d.Comet.PrivValidator(), skew})
		return start(d)
	})
	return &Machine{d}, err
}

type skewedSigner struct {
	types.PrivValidator
	skew time.Duration
}

// SignVote implements types.PrivValidator.
func (s skewedSigner) SignVote(chainID string, v *cmtproto.Vote) error {
	if now := time.Now().Add(s.skew).UTC(); s.skew < 0 || now.After(v.Timestamp) {
		v.Timestamp = now
	}
	return s.PrivValidator.SignVote(chainID, v)
}

// DelayNextHeight makes the machine wait after the block that it is committing, even if it has all
// precommits. Only the application's Commit may call it.
func (m *Machine) DelayNextHeight(d time.Duration) {
	c := m.Comet.Config().Consensus
	c.TimeoutCommit, c.SkipTimeoutCommit = d, false
}

// Round returns the height and round that the machine is deciding.
func (m *Machine) Round() (int64, int32) {
	r := m.State.GetRoundState()
	return r.Height, r.Round
}

// Power returns the voting power of a validator key, and that of all, at the height being decided.
func (m *Machine) Power(key []byte) (own, total int64) {
	set := m.State.GetRoundState().Validators
	if _, v := set.GetByAddress(ed25519.PrivKey(key).PubKey().Address()); v != nil {
		own = v.VotingPower
	}
	return own, set.TotalVotingPower()
}

// OwnVotes returns the number of its own votes that the machine has at the height being decided.
// unlocked reports a precommit for a block on which it is not locked, although no later round has a
// quorum of prevotes.
func (m *Machine) OwnVotes() (n int, unlocked bool) {
	r := m.State.GetRoundState()
	key, _ := m.Comet.PrivValidator().GetPubKey() // only a remote signer can fail
	own, _ := r.Validators.GetByAddress(key.Address())
	quorum, _ := r.Votes.POLInfo()
	for round := int32(0); own >= 0 && round <= r.Round; round++ {
		if r.Votes.Prevotes(round).GetByIndex(own) != nil {
			n++
		}
		if v := r.Votes.Precommits(round).GetByIndex(own); v != nil {
			n++
			unlocked = unlocked || !v.BlockID.IsZero() && r.LockedRound < round && quorum <= round
		}
	}
	return n, unlocked
}

// OwnProposal returns the proposal of the current round and its block, if they are the machine's.
func (m *Machine) OwnProposal() (*types.Proposal, *types.Block) {
	r := m.State.GetRoundState()
	if r.ProposalBlock == nil || !m.Proposes() {
		return nil, nil
	}
	return r.Proposal, r.ProposalBlock
}

// Propose delivers a proposal with all its parts, which may hold any bytes.
func (m *Machine) Propose(p *types.Proposal, parts *types.PartSet) error {
	return m.State.SetProposalAndBlock(p, nil, parts, "proposer")
}

// Message is a proposal, a part of a block or a vote on its way to a machine.
type Message struct {
	Name    string // equal for equal messages
	Payload bool   // it is a part of a block
	Deliver func() error
}

// Gossip returns the messages that m has and another machine lacks, as CometBFT's reactor selects
// them. Both machines must be idle.
func (m *Machine) Gossip(to *Machine) (out []Message) {
	have, want := m.State.GetRoundState(), to.State.GetRoundState()
	blocks, peer := m.Comet.BlockStore(), m.Comet.NodeInfo().ID()
	switch h := want.Height; {
	case have.Height > h:
		commit := blocks.LoadSeenCommit(h)
		if h < blocks.Base() || blocks.Base() == 0 { // m has joined later
			return nil
		}
		var votes []*types.Vote
		for i, s := range commit.Signatures {
			if s.BlockIDFlag == types.BlockIDFlagCommit {
				votes = append(votes, commit.GetVote(int32(i)))
			}
		}
		return append(to.missingVotes(peer, votes, &commit.BlockID), to.missingParts(peer,
			commit.BlockID.PartSetHeader, func(i int) *types.Part { return blocks.LoadBlockPart(h, i) })...)
	case have.Height < h:
		return nil
	}
	if p := have.Proposal; p != nil && want.Proposal == nil && p.Round == want.Round {
		out = append(out, Message{
			Name: string(p.Signature), Deliver: func() error { return to.State.SetProposal(new(*p), peer) },
		})
	}
	if parts := have.ProposalBlockParts; parts != nil {
		out = append(out, to.missingParts(peer, parts.Header(), parts.GetPart)...)
	}
	sets := []*types.VoteSet{have.LastCommit}
	for r := range min(have.Round, want.Round) + 1 {
		sets = append(sets, have.Votes.Prevotes(r), have.Votes.Precommits(r))
	}
	for _, set := range sets {
		var votes []*types.Vote
		for i := range int32(set.Size()) {
			if v := set.GetByIndex(i); v != nil {
				votes = append(votes, v)
			}
		}
		var majority *types.BlockID
		if id, ok := set.TwoThirdsMajority(); ok {
			majority = &id
		}
		out = append(out, to.missingVotes(peer, votes, majority)...)
	}
	return out
}

func (m *Machine) missingParts(
	peer p2p.ID, of types.PartSetHeader, part func(int) *types.Part,
) (out []Message) {
	r := m.State.GetRoundState()
	for i := 0; r.ProposalBlockParts.HasHeader(of) && i < int(of.Total); i++ {
		if p := part(i); p != nil && r.ProposalBlockParts.GetPart(i) == nil {
			out = append(out, Message{fmt.Sprint(of, i), true, func() error {
				return m.State.AddProposalBlockPart(r.Height, r.Round, p, peer)
			}})
		}
	}
	return out
}

// missingVotes selects from the votes of one step. A vote that conflicts with a known one counts
// only if the peer claims a majority for its block.
func (m *Machine) missingVotes(
	peer p2p.ID, votes []*types.Vote, majority *types.BlockID,
) (out []Message) {
	r := m.State.GetRoundState()
	for _, v := range votes {
		set := r.Votes.Precommits(v.Round)
		if v.Type == cmtproto.PrevoteType {
			set = r.Votes.Prevotes(v.Round)
		}
		if v.Height < r.Height {
			if set = r.LastCommit; set.GetRound() != v.Round || time.Now().After(r.StartTime) {
				return nil // too late to be recorded
			}
		}
		if known := set.GetByIndex(v.ValidatorIndex); known != nil && (known.BlockID.Equals(v.BlockID) ||
			set.BitArrayByBlockID(v.BlockID).GetIndex(int(v.ValidatorIndex))) {
			continue
		}
		out = append(out, Message{Name: string(v.Signature), Deliver: func() error {
			if majority != nil && set != nil {
				_ = set.SetPeerMaj23(types.P2PID(peer), *majority) // a peer's second claim is ignored
			}
			_, err := m.State.AddVote(v.Copy(), peer)
			return err
		}})
	}
	return out
}
