package relay

import (
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/libs/events"
	"github.com/cometbft/cometbft/p2p"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// ReactorName is the name of CometBFT's consensus reactor, which this reactor wraps.
const ReactorName = "CONSENSUS"

// Pool is the mempool.
type Pool interface {
	// Hash returns the SHA-256 of a transaction.
	Hash(tx []byte) [sha256.Size]byte
	// Lookup returns the transaction with a hash, or nil.
	Lookup(hash [sha256.Size]byte) []byte
	// Arrival returns a channel that is closed when the next transaction arrives.
	Arrival() <-chan struct{}
	// Connected reports whether a peer has said that it is connected to another node.
	Connected(peer, other p2p.ID) bool
}

// Config has the parts of a node that the Reactor uses.
type Config struct {
	ChainID    string
	Address    types.Address // of this node's validator key
	Pool       Pool
	Blocks     sm.BlockStore
	RoundState func() *cstypes.RoundState
	// Listen replaces the handler that CometBFT's reactor has for an event of consensus.
	Listen func(event string, handle events.EventCallback) error

	InitialHeight int64
	MaxBlockBytes func() int64 // bounds the encoding of the next block
}

// Reactor is CometBFT's consensus reactor with the fast path.
type Reactor struct {
	*cs.Reactor
	conf Config
	wake signal // of the driver

	mu      sync.Mutex
	height  int64               // consensus has reached at least this height
	source  *link               // the peer that blocks are fetched from
	senders map[voteKey]p2p.ID  // who first sent each recent vote
	heard   map[int32]time.Time // the last precommit, by validator index
	delays  delayWindow
}

// New wraps a consensus reactor that has not started.
func New(comet *cs.Reactor, conf Config) *Reactor {
	return &Reactor{
		Reactor: comet, conf: conf, wake: make(signal, 1),
		senders: map[voteKey]p2p.ID{}, heard: map[int32]time.Time{},
	}
}

// Start implements p2p.Reactor.
func (r *Reactor) Start() error {
	if err := r.Reactor.Start(); err != nil {
		return err
	}
	if err := r.listen(); err != nil { // no peer connects before the reactors have started
		return err
	}
	go (&driver{Reactor: r}).run()
	return nil
}

// GetChannels implements p2p.Reactor.
func (r *Reactor) GetChannels() []*p2p.ChannelDescriptor {
	channel := func(id byte, priority, queue int) *p2p.ChannelDescriptor {
		return &p2p.ChannelDescriptor{
			ID: id, Priority: priority, SendQueueCapacity: queue,
			RecvMessageCapacity: maxBodyBytes + messageOverhead, MessageType: &ssproto.Message{},
		}
	}
	return append(r.Reactor.GetChannels(), channel(pushChannel, 20, 128), channel(fetchChannel, 10, 8))
}

// InitPeer implements p2p.Reactor.
func (r *Reactor) InitPeer(peer p2p.Peer) p2p.Peer {
	if info, _ := peer.NodeInfo().(p2p.DefaultNodeInfo); !info.HasChannel(pushChannel) {
		return r.Reactor.InitPeer(peer)
	}
	l := &link{
		Peer: peer, roundTrip: r.RoundTrip, changed: make(signal, 1),
		fetches: make(chan int64, maxFetchBlocks),
	}
	r.Reactor.InitPeer(l)
	peer.Set(linkKey, l)
	return peer
}

// AddPeer implements p2p.Reactor.
func (r *Reactor) AddPeer(peer p2p.Peer) {
	r.Reactor.AddPeer(peer)
	if l := linkOf(peer); l != nil {
		go func() {
			if err := l.serveFetches(r.conf.Blocks); err != nil {
				r.Logger.Error("cannot send a block to a peer", "peer", peer.ID(), "err", err)
			}
		}()
	}
}

func (r *Reactor) links() (links []*link) {
	for _, peer := range r.Switch.Peers().Copy() {
		if l := linkOf(peer); l != nil {
			links = append(links, l)
		}
	}
	return links
}

// broadcast pushes a message to the peers that do not get it from its sender, which is empty for
// this node's own messages.
func (r *Reactor) broadcast(m *message, sender p2p.ID) {
	for _, l := range r.links() {
		if l.ID() != sender && !r.conf.Pool.Connected(sender, l.ID()) {
			l.push(m)
		}
	}
}

// Receive implements p2p.Reactor.
func (r *Reactor) Receive(e p2p.Envelope) {
	l := linkOf(e.Src)
	if e.ChannelID != pushChannel && e.ChannelID != fetchChannel {
		r.receiveGossip(l, e)
		return
	}
	m, ok := e.Message.(*message)
	if !ok || l == nil || int64(m.Height) <= 0 || len(m.Chunk) > maxBodyBytes {
		r.Switch.StopPeerForError(e.Src, errMalformed)
		return
	}
	switch m.Format {
	case kindWant:
		l.wants.Store(int64(m.Height))
		l.changed.notify()
	case kindFetch:
		select {
		case l.fetches <- int64(m.Height):
		default: // the peer turns to another node
		}
	case kindVote, kindCompact, kindPart:
		if !r.enqueue(l, m) {
			r.deliver(l, m)
		}
	}
}

// receiveGossip passes one of CometBFT's own messages on. l may be nil.
func (r *Reactor) receiveGossip(l *link, e p2p.Envelope) {
	if r.conf.harmful(e.Message) {
		return
	}
	if m, ok := e.Message.(*cmtcons.Vote); ok && m.Vote != nil {
		r.recordVote(m.Vote, e.Src.ID())
	}
	r.Reactor.Receive(e)
	if _, ok := e.Message.(*cmtcons.NewRoundStep); ok && l != nil {
		l.changed.notify()
		r.wake.notify()
	}
}

// harmful reports whether a message, which no honest node originates, must not reach CometBFT.
func (c *Config) harmful(message any) bool {
	switch m := message.(type) {
	case *cmtcons.Vote: // CometBFT panics on a precommit for the height before the first
		return m.Vote.GetHeight() < c.InitialHeight
	case *cmtcons.Proposal:
		return c.tooLarge(m.Proposal.BlockID.PartSetHeader.Total)
	}
	return false
}

// tooLarge reports whether a block with so many parts must be invalid. Decoding it could take a
// hundred times its size, also when the WAL is replayed.
func (c *Config) tooLarge(parts uint32) bool {
	return (int64(parts)-1)*int64(types.BlockPartSizeBytes) >= c.MaxBlockBytes()
}

// enqueue leaves a message to the driver, unless it is a vote that consensus is ready for.
func (r *Reactor) enqueue(l *link, m *message) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	reached := int64(m.Height) <= r.height
	if reached && m.Format == kindVote {
		return false
	}
	if l == r.source {
		l.early.add(m, maxFetchBytes)
	} else {
		l.early.add(m, maxBufferBytes)
	}
	if reached {
		r.wake.notify()
	}
	return true
}

// deliver passes a vote or a block part to CometBFT.
func (r *Reactor) deliver(l *link, m *message) {
	defer func() {
		if p := recover(); p != nil { // as CometBFT's connections do around its reactors
			r.Switch.StopPeerForError(l.Peer, fmt.Errorf("relay: %v", p))
		}
	}()
	e := p2p.Envelope{Src: l.Peer}
	var err error
	if m.Format == kindVote {
		vote := &cmtproto.Vote{}
		e.ChannelID, e.Message, err = cs.VoteChannel, &cmtcons.Vote{Vote: vote}, vote.Unmarshal(m.Chunk)
	} else {
		part := &cmtcons.BlockPart{Height: int64(m.Height), Round: int32(m.Index)}
		e.ChannelID, e.Message, err = cs.DataChannel, part, part.Part.Unmarshal(m.Chunk)
	}
	if err != nil {
		r.Switch.StopPeerForError(l.Peer, errMalformed)
		return
	}
	r.receiveGossip(l, e)
}
