package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Machine is a node without sockets, for simulations on virtual time. It has the state machine,
// WAL, stores, signer, mempool and recovery of a real node, but its caller carries the messages:
// either those that Gossip selects, which is deterministic, or those that its reactors send.
type Machine struct {
	*Node
	state *cs.State
	dbs   map[string]cmtdb.DB // as Config.DBWrap has returned them
	joins bool                // it waits for Join
}

// InitMachine creates a home of the production profile with a given validator key. With twin, the
// node does not check whether another one uses that key.
func InitMachine(home string, genesis, key []byte, twin bool) error {
	h, err := initKeys(InitOptions{Home: home, Profile: Production})
	if err != nil {
		return err
	}
	c := h.config
	privval.NewFilePV(ed25519.PrivKey(key), c.PrivValidatorKeyFile(),
		c.PrivValidatorStateFile()).Save()
	if twin {
		c.Consensus.DoubleSignCheckHeight = 0
	}
	return h.write(nil, genesis)
}

// StartMachine is Start for a Machine, whose votes carry the time of a clock that is ahead by skew.
// A negative skew makes it faulty: its votes can precede their block. c.DBWrap must be set. A home
// that SetJoin has configured waits for Join.
func StartMachine(ctx context.Context, c Config, skew time.Duration) (*Machine, error) {
	return buildMachine(ctx, c, skew, func(m *Machine) error {
		reactor := m.node.ConsensusReactor()
		st, err := m.states.Load()
		if err = errors.Join(err, reactor.Start()); err == nil && reactor.WaitSync() && !m.joins {
			reactor.SwitchToConsensus(st, false)
		}
		return err
	})
}

// StartMachineWithReactors is StartMachine for a machine that runs all the reactors of a node. They
// draw from the runtime's randomness, so a run cannot be repeated exactly. See Connect.
func StartMachineWithReactors(ctx context.Context, c Config, skew time.Duration) (*Machine, error) {
	return buildMachine(ctx, c, skew, func(m *Machine) error {
		// Virtual time stands still while a goroutine waits for a mutex, and a proposer waits for
		// transactions with the state locked. Other goroutines only read that.
		lock := privateField(m.state, "mtx").(sync.Locker)
		aroundProposals(m.state, func(propose func()) {
			lock.Unlock()
			defer lock.Lock()
			propose()
		})
		m.installSleeper(c.App)
		return m.node.Switch().Start()
	})
}

func buildMachine(
	ctx context.Context, c Config, skew time.Duration, start func(*Machine) error,
) (m *Machine, err error) {
	m = &Machine{dbs: map[string]cmtdb.DB{}}
	wrap := c.DBWrap
	c.DBWrap = func(name string, db cmtdb.DB) (_ cmtdb.DB, err error) {
		m.dbs[name], err = wrap(name, db)
		return m.dbs[name], err
	}
	_, err = build(ctx, c, func(n *Node, _ *fetchApp, _ *Config) error {
		m.Node, m.state = n, n.book.view.state.(*cs.State)
		m.state.SetPrivValidator(skewedSigner{n.node.PrivValidator(), skew})
		st, err := n.states.Load()
		if err != nil {
			return err
		}
		m.joins = m.Syncing() && n.node.Config().StateSync.Enable && st.LastBlockHeight == 0
		return start(m)
	})
	return m, err
}

// Joining reports whether the machine waits for Join.
func (m *Machine) Joining() bool { return m.joins }

// Syncing reports whether the machine waits for Join, or is in block sync.
func (m *Machine) Syncing() bool { return m.node.ConsensusReactor().WaitSync() }

// Join starts a machine whose application has restored the snapshot of a height. It makes the same
// writes as state sync, with the headers of a peer that is at least two blocks further.
func (m *Machine) Join(peer *Machine, height int64) (err error) {
	defer caught(&err)
	var b [3]*types.LightBlock
	for i := range b {
		if b[i], err = peer.LightBlock(height + int64(i)); err != nil {
			return err
		}
	}
	params, err := peer.states.LoadConsensusParams(height + 1)
	if err != nil {
		return err
	}
	w := m.window()
	w.BlockDB, w.StateDB = m.dbs["blockstore"], m.dbs["state"]
	st := stateAfter(b, m.node.GenesisDoc(), params)
	if err := w.FillFrom(peer.window(), &st); err != nil {
		return err
	}
	if err := saveSnapshotCommit(w.BlockDB, b[0].Commit); err != nil {
		return err
	}
	err = errors.Join(m.evidence.setSnapshotHeight(height), m.states.Bootstrap(st),
		w.Blocks.SaveSeenCommit(height, b[0].Commit))
	if err != nil {
		return err
	}
	if m.joins = false; !m.node.Switch().IsRunning() {
		m.node.ConsensusReactor().SwitchToConsensus(st, true)
		return nil
	}
	r, _ := m.node.Switch().Reactor(blockSync)
	setStartHeight(r.(*delayedBlockSync).Reactor, height+1)
	return r.(*delayedBlockSync).Enable(st)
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
	c := m.node.Config().Consensus
	c.TimeoutCommit, c.SkipTimeoutCommit = d, false
}

// Stop ends the state machine. It leaves the stores open, which are in memory.
func (m *Machine) Stop() error {
	defer m.closeWAL()
	if !m.node.Switch().IsRunning() {
		return m.node.ConsensusReactor().Stop()
	}
	m.stopBackground()
	defer m.background.Unlock()
	return m.node.Switch().Stop()
}

// Round returns the height and round that the machine is deciding.
func (m *Machine) Round() (int64, int32) {
	r := m.state.GetRoundState()
	return r.Height, r.Round
}

// Power returns the voting power of a validator key, and that of all, at the height being decided.
func (m *Machine) Power(key []byte) (own, total int64) {
	set := m.state.GetRoundState().Validators
	if _, v := set.GetByAddress(ed25519.PrivKey(key).PubKey().Address()); v != nil {
		own = v.VotingPower
	}
	return own, set.TotalVotingPower()
}

// OwnVotes returns the number of its own votes that the machine has at the height being decided.
// unlocked reports a precommit for a block on which it is not locked, although no later round has a
// quorum of prevotes.
func (m *Machine) OwnVotes() (n int, unlocked bool) {
	r := m.state.GetRoundState()
	key, _ := m.node.PrivValidator().GetPubKey() // only a remote signer can fail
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
	r := m.state.GetRoundState()
	proposer := r.Validators.GetProposer().Address
	if r.ProposalBlock == nil || !bytes.Equal(proposer, m.book.view.address) {
		return nil, nil
	}
	return r.Proposal, r.ProposalBlock
}

// Propose delivers a proposal with all its parts, which may hold any bytes.
func (m *Machine) Propose(p *types.Proposal, parts *types.PartSet) error {
	return m.state.SetProposalAndBlock(p, nil, parts, "proposer")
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
	have, want := m.state.GetRoundState(), to.state.GetRoundState()
	blocks, peer := m.node.BlockStore(), m.node.NodeInfo().ID()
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
			Name: string(p.Signature), Deliver: func() error { return to.state.SetProposal(new(*p), peer) },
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
	r := m.state.GetRoundState()
	for i := 0; r.ProposalBlockParts.HasHeader(of) && i < int(of.Total); i++ {
		if p := part(i); p != nil && r.ProposalBlockParts.GetPart(i) == nil {
			out = append(out, Message{fmt.Sprint(of, i), true, func() error {
				return m.state.AddProposalBlockPart(r.Height, r.Round, p, peer)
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
	r := m.state.GetRoundState()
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
			_, err := m.state.AddVote(v.Copy(), peer)
			return err
		}})
	}
	return out
}
