package consensus

import (
	"errors"
	"slices"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// chain is what a Book asks of the running node.
type chain struct {
	node   *node.Node
	blocks *store.BlockStore
	own    []byte // this node's address as a validator
	state  rounds
	asking chan struct{} // held by who waits for the round
}

type rounds interface{ GetRoundState() *cstypes.RoundState }

// Attach gives the Book the node whose blocks it sees.
func (b *Book) Attach(n *node.Node) error {
	env, err := n.ConfigureRPC() // the one way to the state of the round from outside
	if err != nil {
		return err
	}
	state, ok := env.ConsensusState.(rounds)
	if !ok {
		return errors.New("consensus: CometBFT does not show the state of its round")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if last := n.BlockStore().LoadBlockMeta(n.BlockStore().Height()); last != nil && b.height == 0 {
		b.height, b.made, b.came = last.Header.Height, last.Header.Time, last.Header.Time
	}
	b.chain = &chain{
		node: n, blocks: n.BlockStore(), own: env.PubKey.Address(), state: state,
		asking: make(chan struct{}, 1),
	}
	return nil
}

// roundWait is how long a report waits for the state of the round. CometBFT holds it while a block
// is executed.
const roundWait = 500 * time.Millisecond

// round returns the state of the round, nil if it is not to be had now.
func (c *chain) round() *cstypes.RoundState {
	select {
	case c.asking <- struct{}{}:
	default:
		return nil // somebody waits already
	}
	answer := make(chan *cstypes.RoundState, 1)
	go func() {
		defer func() { <-c.asking }()
		answer <- c.state.GetRoundState()
	}()
	select {
	case rs := <-answer:
		return rs
	case <-time.After(roundWait):
		return nil
	}
}

// peer is a node that this one is connected to.
type peer struct {
	height int64 // of the last block that it has
	since  time.Duration
}

func (c *chain) peers() (list []peer) {
	for _, p := range c.node.Switch().Peers().Copy() {
		if s, ok := p.Get(types.PeerStateKey).(*cs.PeerState); ok {
			list = append(list, peer{s.GetHeight() - 1, p.Status().Duration})
		}
	}
	return list
}

func highest(peers []peer) (height int64) {
	for _, p := range peers {
		height = max(height, p.height)
	}
	return height
}

// ahead is by how many heights most peers must be further on before a node is behind them: one or
// two are a matter of moments.
const ahead = 3

// behind reports whether most peers have later blocks. CometBFT takes a node for synced as soon as
// it votes, even if it still gets old blocks by their votes.
func behind(last int64, peers []peer) bool {
	slices.SortFunc(peers, func(a, b peer) int { return int(a.height - b.height) })
	return len(peers) > 0 && peers[len(peers)/2].height > last+ahead
}

// maxRecall is how many blocks from before the start are searched for signatures.
const maxRecall = 4096

// recall finds the last signatures of those who have signed nothing since the start.
func (b *Book) recall(c *chain, list []Validator) {
	if !slices.ContainsFunc(list, func(v Validator) bool { return v.Signed == 0 }) {
		return
	}
	b.search.Lock()
	defer b.search.Unlock()
	if b.before == nil {
		b.before = c.signatures(list)
	}
	for i := range list {
		if v := &list[i]; v.Signed == 0 {
			v.Signed, v.At = b.before[string(v.Address)].height, b.before[string(v.Address)].at
		}
	}
}

// signatures reads commits backwards until all of the list have signed.
func (c *chain) signatures(list []Validator) map[string]sign {
	found, missing, last := map[string]sign{}, map[string]bool{}, c.blocks.Height()-1
	for _, v := range list {
		if v.Signed == 0 {
			missing[string(v.Address)] = true
		}
	}
	for h := last; h > max(0, c.blocks.Base()-1, last-maxRecall) && len(missing) > 0; h-- {
		commit := c.blocks.LoadBlockCommit(h)
		if commit == nil {
			break
		}
		for _, s := range commit.Signatures {
			who := string(s.ValidatorAddress)
			if missing[who] && s.BlockIDFlag == types.BlockIDFlagCommit {
				found[who] = sign{h, s.Timestamp}
				delete(missing, who)
			}
		}
	}
	return found
}

// Head is what a stored block says beside its transactions.
type Head struct {
	Hash, Proposer []byte
	Signed         [][]byte // addresses of those who signed the block before
}

// Head returns that of a height, nil if this node does not have the block.
func (b *Book) Head(height int64) *Head {
	b.mu.Lock()
	c := b.chain
	b.mu.Unlock()
	if c == nil {
		return nil
	}
	meta := c.blocks.LoadBlockMeta(height)
	if meta == nil {
		return nil
	}
	h := &Head{Hash: meta.BlockID.Hash, Proposer: meta.Header.ProposerAddress}
	if commit := c.blocks.LoadBlockCommit(height - 1); commit != nil {
		for _, s := range commit.Signatures {
			if s.BlockIDFlag == types.BlockIDFlagCommit {
				h.Signed = append(h.Signed, s.ValidatorAddress)
			}
		}
	}
	return h
}

// Behind reports whether most peers have later blocks.
func (b *Book) Behind(height int64) bool { return behind(height, b.chain.peers()) }
