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

// ReactorName is that of CometBFT's reactor, whose place this one takes.
const ReactorName = "MEMPOOL"

// Transactions go by CometBFT's channel, in its messages. All else goes by this one, in the message
// by which state sync sends a chunk: its format is the kind, its bytes are a list.
const control = byte(0x58)

// Kinds of messages on the control channel. One that a release does not know is ignored.
const (
	kindPeers uint32 = 1 // node ids with commas between: to whom the sender passes things on
	kindHave  uint32 = 2 // ids of transactions that the sender has
	kindWant  uint32 = 3 // ids of transactions that the sender asks for
)

// Limits of a message on the control channel.
const (
	maxIDs     = 1024
	maxPeers   = 1024
	maxControl = 64 << 10 // bytes: room for either
)

// Reactor connects a Pool with those of its peers.
type Reactor struct {
	p2p.BaseReactor
	pool   *Pool
	former *mempool.Reactor // describes and filters CometBFT's channel; it is never started
}

// Attach gives the pool that of CometBFT, and returns the reactor for CometBFT's switch.
func (p *Pool) Attach(theirs mempool.Mempool) *Reactor {
	p.bell = theirs
	r := &Reactor{pool: p, former: mempool.NewReactor(p.conf, nil, false)}
	r.BaseReactor = *p2p.NewBaseReactor("Gossip", r)
	return r
}

// GetChannels implements p2p.Reactor.
func (r *Reactor) GetChannels() []*p2p.ChannelDescriptor {
	return append(r.former.GetChannels(), &p2p.ChannelDescriptor{
		ID: control, Priority: 5, SendQueueCapacity: 4, RecvMessageCapacity: maxControl,
		MessageType: &ssproto.Message{},
	})
}

// FilterMsgBytes implements p2p.MsgBytesFilter.
func (r *Reactor) FilterMsgBytes(channel byte, from p2p.Peer, message []byte) error {
	return r.former.FilterMsgBytes(channel, from, message)
}

// InitPeer implements p2p.Reactor. Messages may come before AddPeer.
func (r *Reactor) InitPeer(peer p2p.Peer) p2p.Peer {
	info, _ := peer.NodeInfo().(p2p.DefaultNodeInfo)
	peer.Set(linkKey, &link{
		peer: peer, former: !info.HasChannel(control), news: make(chan struct{}, 1),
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
	p.tellPeers()
	go p.serve(l)
}

// drop ends a link. CometBFT may remove a peer before it has added it, so RemovePeer does not.
func (p *Pool) drop(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.links[l.peer.ID()] == l {
		delete(p.links, l.peer.ID())
		p.tellPeers()
	}
}

// tellPeers has all peers told who they are; mu is held.
func (p *Pool) tellPeers() {
	for _, l := range p.links {
		l.untold = !l.former && p.conf.Broadcast
		l.wake()
	}
}

// Receive implements p2p.Reactor.
func (r *Reactor) Receive(e p2p.Envelope) {
	switch m := e.Message.(type) {
	case *protomem.Txs:
		for _, raw := range m.Txs {
			if res, err := r.pool.enter(context.Background(), raw, e.Src.ID()); mayPassLater(res, err) {
				r.Logger.Debug("refused a transaction of a peer", "peer", e.Src.ID(), "why", res.GetLog(),
					"err", err)
			}
		}
		r.pool.ring()
	case *ssproto.ChunkResponse:
		if err := r.pool.hear(linkOf(e.Src), m.Format, m.Chunk); err != nil {
			r.Switch.StopPeerForError(e.Src, err)
		}
	default:
		r.Switch.StopPeerForError(e.Src, fmt.Errorf("gossip: unexpected message %T", m))
	}
}

var errList = errors.New("gossip: the peer has sent a list that is cut off or too long")

// hear takes a message of the control channel.
func (p *Pool) hear(l *link, kind uint32, list []byte) error {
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
			p.hearOf(l, kind, id(list))
		}
		l.wake()
	}
	return nil
}

// hearOf takes one id of an offer or a request; mu is held.
func (p *Pool) hearOf(l *link, kind uint32, i id) {
	held, most := p.byID[i] != nil, p.conf.Size
	switch {
	case kind == kindWant && held && len(l.wanted) < most && p.conf.Broadcast:
		l.wanted = append(l.wanted, i)
	case kind == kindHave && !held && len(l.missing) < most && len(p.order) < most &&
		!p.gone.has(i.short()) && !p.asked.has(i.short()):
		p.asked.add(i.short())
		l.missing = append(l.missing, i)
	}
}
