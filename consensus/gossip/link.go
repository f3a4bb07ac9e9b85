package gossip

import (
	"slices"

	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
	protomem "github.com/cometbft/cometbft/proto/tendermint/mempool"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

// resendBytes limits how many bytes of overdue transactions are sent to a legacy peer at a time.
const resendBytes = 4 << 20

// link is the send queue for one peer, so that a slow peer does not delay the others. It holds only
// ids and sequence numbers, and so keeps no transaction in memory. Its mutable fields are guarded
// by the pool's mu.
type link struct {
	peer   p2p.Peer
	legacy bool // the peer runs a release without the control channel
	notify chan struct{}

	before    uint64          // entries up to this sequence number predate the connection
	handled   uint64          // entries up to this sequence number have been handled
	reaches   map[p2p.ID]bool // the nodes to which the peer forwards transactions
	sendPeers bool            // this node's list of peers must be sent
	missing   []id            // offered by the peer, to be requested from it
	wanted    []id            // requested by the peer
	late      []id            // overdue, to be offered to the peer
}

const linkKey = "weir/gossip"

func linkOf(peer p2p.Peer) *link { return peer.Get(linkKey).(*link) }

func (l *link) wake() {
	select {
	case l.notify <- struct{}{}:
	default:
	}
}

// offer queues overdue transactions, keeping at most limit in the queue.
func (l *link) offer(ids []id, limit int) {
	l.late = append(l.late, ids[:min(len(ids), limit-len(l.late))]...)
	l.wake()
}

// outgoing holds the next messages for a peer, in the order in which they are sent.
type outgoing struct {
	peers      []byte
	want, have []id
	txs        []id
}

// serve sends to a peer until it disconnects. A transaction whose send times out is offered again
// once it is overdue.
func (p *Pool) serve(l *link) {
	defer p.drop(l)
	for {
		select {
		case <-l.notify:
		case <-l.peer.Quit():
			return
		}
		e := p.next(l)
		if e.peers != nil {
			l.sendControl(kindPeers, e.peers)
		}
		l.sendIDs(kindWant, e.want)
		l.sendIDs(kindHave, e.have)
		for _, i := range e.txs {
			if raw := p.bytesOf(i); raw != nil { // nil if it was committed in the meantime
				l.peer.Send(p2p.Envelope{
					ChannelID: mempool.MempoolChannel, Message: &protomem.Txs{Txs: [][]byte{raw}},
				})
			}
		}
	}
}

// next drains a link's queues.
func (p *Pool) next(l *link) (e outgoing) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.sendPeers {
		e.peers = p.peerList()
	}
	late, fresh := l.late, p.after(l.handled)
	e.want, e.txs = l.missing, l.wanted
	l.sendPeers, l.missing, l.wanted, l.late, l.handled = false, nil, nil, nil, p.last
	if !p.conf.Broadcast {
		return e
	}
	size := 0
	for _, i := range late {
		switch t := p.byID[i]; {
		case t == nil:
		case !l.legacy:
			e.have = append(e.have, i)
		case size < resendBytes:
			e.txs, size = append(e.txs, i), size+len(t.raw)
		}
	}
	for _, t := range fresh {
		old := t.seq <= l.before
		switch {
		case !old && p.covered(l, t):
		case l.legacy || !old && t.from == "":
			e.txs = append(e.txs, t.id)
		default:
			e.have = append(e.have, t.id)
		}
	}
	return e
}

// covered reports whether the link's peer sent t, or will receive it from the node that did. p.mu
// must be held.
func (p *Pool) covered(l *link, t *entry) bool {
	source := p.links[t.from]
	return source == l || source != nil && source.reaches[l.peer.ID()]
}

// peerList returns the body of a kindPeers message. p.mu must be held.
func (p *Pool) peerList() []byte {
	list, n := []byte{}, 0
	for name := range p.links {
		if n++; n > maxPeers {
			break // omitted peers merely receive redundant offers
		}
		if n > 1 {
			list = append(list, ',')
		}
		list = append(list, name...)
	}
	return list
}

func (p *Pool) bytesOf(i id) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := p.byID[i]; e != nil {
		return e.raw
	}
	return nil
}

func (l *link) sendIDs(kind uint32, ids []id) {
	for part := range slices.Chunk(ids, maxIDs) {
		list := make([]byte, 0, len(part)*len(id{}))
		for _, i := range part {
			list = append(list, i[:]...)
		}
		l.sendControl(kind, list)
	}
}

func (l *link) sendControl(kind uint32, list []byte) {
	l.peer.Send(p2p.Envelope{
		ChannelID: control, Message: &ssproto.ChunkResponse{Format: kind, Chunk: list},
	})
}
