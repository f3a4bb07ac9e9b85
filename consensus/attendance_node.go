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

// nodeView gives an Attendance access to the running CometBFT node.
type nodeView struct {
	node    *node.Node
	blocks  *store.BlockStore
	address []byte // this node's validator address
	state   roundStateGetter
	asking  chan struct{} // semaphore, held while a goroutine waits for the round state
}

type roundStateGetter interface{ GetRoundState() *cstypes.RoundState }

// Attach connects the Attendance to the running node whose blocks it observes.
func (b *Attendance) Attach(n *node.Node) error {
	env, err := n.ConfigureRPC() // the only exported route to the round state
	if err != nil {
		return err
	}
	state, ok := env.ConsensusState.(roundStateGetter)
	if !ok {
		return errors.New("consensus: CometBFT does not expose its round state")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if last := n.BlockStore().LoadBlockMeta(n.BlockStore().Height()); last != nil && b.height == 0 {
		b.height, b.blockTime, b.arrived = last.Header.Height, last.Header.Time, last.Header.Time
	}
	b.view = &nodeView{
		node: n, blocks: n.BlockStore(), address: env.PubKey.Address(), state: state,
		asking: make(chan struct{}, 1),
	}
	return nil
}

// roundWait is how long a report waits for the round state, which CometBFT keeps locked while it
// executes a block.
const roundWait = 500 * time.Millisecond

// round returns the state of the current consensus round, or nil if it is unavailable at the
// moment.
func (c *nodeView) round() *cstypes.RoundState {
	select {
	case c.asking <- struct{}{}:
	default:
		return nil // another caller is already waiting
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

// peer describes a connected peer.
type peer struct {
	height    int64 // of its last block
	connected time.Duration
}

func (c *nodeView) peers() (list []peer) {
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

// lagTolerance is the number of blocks by which most peers may be ahead before this node counts as
// behind. A difference of one or two blocks is normal.
const lagTolerance = 3

// behind reports whether the median peer is more than lagTolerance blocks ahead. CometBFT considers
// a node synced as soon as it votes, even if it is still receiving old blocks through the consensus
// reactor.
func behind(last int64, peers []peer) bool {
	slices.SortFunc(peers, func(a, b peer) int { return int(a.height - b.height) })
	return len(peers) > 0 && peers[len(peers)/2].height > last+lagTolerance
}

// maxSearchBlocks is the number of stored blocks that are searched for signatures from before
// startup.
const maxSearchBlocks = 4096

// fillFromStore fills in the last signature of each validator that has signed nothing since
// startup.
func (b *Attendance) fillFromStore(c *nodeView, list []Validator) {
	if !slices.ContainsFunc(list, func(v Validator) bool { return v.Signed == 0 }) {
		return
	}
	b.searchMu.Lock()
	defer b.searchMu.Unlock()
	if b.beforeStart == nil {
		b.beforeStart = c.signatures(list)
	}
	for i := range list {
		if v := &list[i]; v.Signed == 0 {
			v.Signed, v.At = b.beforeStart[string(v.Address)].height, b.beforeStart[string(v.Address)].at
		}
	}
}

// signatures scans the stored commits backwards for the last signature of each validator in list
// that has none yet.
func (c *nodeView) signatures(list []Validator) map[string]signedAt {
	found, missing, last := map[string]signedAt{}, map[string]bool{}, c.blocks.Height()-1
	for _, v := range list {
		if v.Signed == 0 {
			missing[string(v.Address)] = true
		}
	}
	for h := last; h > max(0, c.blocks.Base()-1, last-maxSearchBlocks) && len(missing) > 0; h-- {
		commit := c.blocks.LoadBlockCommit(h)
		if commit == nil {
			break
		}
		for _, s := range commit.Signatures {
			who := string(s.ValidatorAddress)
			if missing[who] && s.BlockIDFlag == types.BlockIDFlagCommit {
				found[who] = signedAt{h, s.Timestamp}
				delete(missing, who)
			}
		}
	}
	return found
}

// BlockSummary holds the consensus metadata of a stored block.
type BlockSummary struct {
	Hash, Proposer []byte
	Signed         [][]byte // addresses of the validators that signed the previous block
}

// Summary returns the metadata of the block at a height, or nil if this node does not have the
// block.
func (b *Attendance) Summary(height int64) *BlockSummary {
	b.mu.Lock()
	c := b.view
	b.mu.Unlock()
	if c == nil {
		return nil
	}
	meta := c.blocks.LoadBlockMeta(height)
	if meta == nil {
		return nil
	}
	h := &BlockSummary{Hash: meta.BlockID.Hash, Proposer: meta.Header.ProposerAddress}
	if commit := c.blocks.LoadBlockCommit(height - 1); commit != nil {
		for _, s := range commit.Signatures {
			if s.BlockIDFlag == types.BlockIDFlagCommit {
				h.Signed = append(h.Signed, s.ValidatorAddress)
			}
		}
	}
	return h
}

// Behind reports whether most peers are well ahead of height.
func (b *Attendance) Behind(height int64) bool { return behind(height, b.view.peers()) }
