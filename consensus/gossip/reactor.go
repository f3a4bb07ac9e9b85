package gossip

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
	protomem "github.com/cometbft/cometbft/proto/tendermint/mempool"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

// ReactorName is the name of CometBFT's mempool reactor, which this reactor replaces.
const ReactorName = "MEMPOOL"

// control is the channel for everything but transactions, which use CometBFT's mempool channel and
// messages. Control messages reuse the chunk response of state sync: Format is the kind and Chunk
// is a list.
const control = byte(0x58)

// Kinds of control messages. Unknown kinds are ignored.
const (
	kindPeers uint32 = 1 // comma-separated ids of the nodes to which the sender forwards
	kindHave  uint32 = 2 // ids of transactions that the sender has
	kindWant  uint32 = 3 // ids of transactions that the sender requests
)

// Limits of a control message.
const (
	maxIDs     = 1024
	maxPeers   = 1024
	maxControl = 64 << 10 // bytes; enough for either list
)

// Reactor exchanges the transactions of a Pool with its peers.
type Reactor struct {
	p2p.BaseReactor
	pool  *Pool
	comet *mempool.Reactor // describes and filters CometBFT's channel; never started
}

// Attach connects the pool to CometBFT's mempool and returns the reactor for CometBFT's switch.
func (p *Pool) Attach(cometPool mempool.Mempool) *Reactor {
	p.cometPool = cometPool
	r := &Reactor{pool: p, comet: mempool.NewReactor(p.conf, nil, false)}
	r.BaseReactor = *p2p.NewBaseReactor("Gossip", r)
	return r
}

// GetChannels implements p2p.Reactor.
func (r *Reactor) GetChannels() []*p2p.ChannelDescriptor {
	return append(r.comet.GetChannels(), &p2p.ChannelDescriptor{
		ID: control, Priority: 5, SendQueueCapacity: 4, RecvMessageCapacity: maxControl,
		MessageType: &ssproto.Message{},
	})
}

// FilterMsgBytes implements p2p.MsgBytesFilter.
func (r *Reactor) FilterMsgBytes(channel byte, from p2p.Peer, message []byte) error {
	return r.comet.FilterMsgBytes(channel, from, message)
}

// InitPeer implements p2p.Reactor. It creates the link, because messages may arrive before AddPeer.
func (r *Reactor) InitPeer(peer p2p.Peer) p2p.Peer {
	info, _ := peer.NodeInfo().(p2p.DefaultNodeInfo)
	peer.Set(linkKey, &link{
		peer: peer, legacy: !info.HasChannel(control), notify: make(chan struct{}, 1),
	})
	return peer
}

// AddPeer implements p2p.Reactor.
func (r *Reactor) AddPeer(peer p2p.Peer) {
	p, l := r.pool, linkOf(peer)
	p.mu.Lock()
	defer p.mu.Unlock()
	l.before = p.last
	p.links[peer.ID()] = l
	p.announcePeers()
	go p.serve(l)
}

// drop removes a link when its send loop ends. RemovePeer is not used for this, because CometBFT
// may call it before AddPeer.
func (p *Pool) drop(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.links[l.peer.ID()] == l {
		delete(p.links, l.peer.ID())
		p.announcePeers()
	}
}

// announcePeers schedules sending the list of peers on every link. p.mu must be held.
func (p *Pool) announcePeers() {
	for _, l := range p.links {
		l.sendPeers = !l.legacy && p.conf.Broadcast
		l.wake()
	}
}

// Receive implements p2p.Reactor.
func (r *Reactor) Receive(e p2p.Envelope) {
	switch m := e.Message.(type) {
	case *protomem.Txs:
		for _, raw := range m.Txs {
			if res, err := r.pool.enter(context.Background(), raw, e.Src.ID()); mayPassLater(res, err) {
				r.Logger.Debug("rejected a transaction from a peer", "peer", e.Src.ID(), "why", res.GetLog(),
					"err", err)
			}
		}
		r.pool.wake()
	case *ssproto.ChunkResponse:
		if err := r.pool.handleControl(linkOf(e.Src), m.Format, m.Chunk); err != nil {
			r.Switch.StopPeerForError(e.Src, err)
		}
	default:
		r.Switch.StopPeerForError(e.Src, fmt.Errorf("gossip: unexpected message %T", m))
	}
}

var errList = errors.New("gossip: the peer sent a truncated or oversized list")

// handleControl processes a control message.
func (p *Pool) handleControl(l *link, kind uint32, list []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch kind {
	case kindPeers:
		names := strings.SplitN(string(list), ",", maxPeers+1)
		if len(names) > maxPeers {
			return errList
		}
		l.reaches = make(map[p2p.ID]bool, len(names))
		for _, name := range names {
			l.reaches[p2p.ID(name)] = true
		}
	case kindHave, kindWant:
		if len(list)%len(id{}) != 0 || len(list) > maxIDs*len(id{}) {
			return errList
		}
		for ; len(list) > 0; list = list[len(id{}):] {
			p.handleID(l, kind, id(list))
		}
		l.wake()
	}
	return nil
}

// hasSpaceFor reports whether n more transactions of the pool's average size would fit. An offer
// does not state a size. p.mu must be held.
func (p *Pool) hasSpaceFor(n int) bool {
	average := p.bytes / int64(max(len(p.order), 1))
	return len(p.order)+n <= p.conf.Size && p.bytes+int64(n)*average <= p.conf.MaxTxsBytes
}

// handleID processes one id of an offer or a request. p.mu must be held.
func (p *Pool) handleID(l *link, kind uint32, i id) {
	held, limit := p.byID[i] != nil, p.conf.Size
	switch {
	case kind == kindWant && held && len(l.wanted) < limit && p.conf.Broadcast:
		l.wanted = append(l.wanted, i)
	case kind == kindHave && !held && p.hasSpaceFor(len(l.missing)+1) &&
		!p.applied.has(i.short()) && !p.requested.has(i.short()):
		p.requested.add(i.short())
		l.missing = append(l.missing, i)
	}
}
