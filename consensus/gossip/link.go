package gossip

import (
	"slices"

	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
	protomem "github.com/cometbft/cometbft/proto/tendermint/mempool"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

// againBytes is how much a peer of an earlier release is sent again at a time.
const againBytes = 4 << 20

// link is what is still to be sent to one peer, so a slow peer holds up nobody else. It has ids and
// numbers, and keeps no transaction in memory. The pool's mu guards what changes.
type link struct {
	peer   p2p.Peer
	former bool // of a release without the control channel
	news   chan struct{}

	before  uint64          // entries up to this number were there before the peer
	passed  uint64          // entries up to this number are dealt with
	reaches map[p2p.ID]bool // to whom the peer passes things on
	untold  bool            // it does not know this node's peers
	missing []id            // that it has offered, and is to be asked for
	wanted  []id            // that it has asked for
	late    []id            // that it is to be offered
}

const linkKey = "weir/gossip"

func linkOf(peer p2p.Peer) *link { return peer.Get(linkKey).(*link) }

func (l *link) wake() {
	select {
	case l.news <- struct{}{}:
	default:
	}
}

// offer notes transactions that are late, up to a number of them.
func (l *link) offer(ids []id, most int) {
	l.late = append(l.late, ids[:min(len(ids), most-len(l.late))]...)
	l.wake()
}

// errand is what goes to a peer next, in this order.
type errand struct {
	peers      []byte
	want, have []id
	whole      []id
}

// serve sends until the peer is gone. What cannot be sent in time comes again as a late offer.
func (p *Pool) serve(l *link) {
	defer p.drop(l)
	for {
		select {
		case <-l.news:
		case <-l.peer.Quit():
			return
		}
		e := p.next(l)
		if e.peers != nil {
			l.tell(kindPeers, e.peers)
		}
		l.list(kindWant, e.want)
		l.list(kindHave, e.have)
		for _, i := range e.whole {
			if raw := p.bytesOf(i); raw != nil { // else a block was quicker
				l.peer.Send(p2p.Envelope{
					ChannelID: mempool.MempoolChannel, Message: &protomem.Txs{Txs: [][]byte{raw}},
				})
			}
		}
	}
}

// next takes all that is to be done from a link.
func (p *Pool) next(l *link) (e errand) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.untold {
		e.peers = p.names()
	}
	late, fresh := l.late, p.after(l.passed)
	e.want, e.whole = l.missing, l.wanted
	l.untold, l.missing, l.wanted, l.late, l.passed = false, nil, nil, nil, p.last
	if !p.conf.Broadcast {
		return e
	}
	size := 0
	for _, i := range late {
		switch t := p.byID[i]; {
		case t == nil:
		case !l.former:
			e.have = append(e.have, i)
		case size < againBytes:
			e.whole, size = append(e.whole, i), size+len(t.raw)
		}
	}
	for _, t := range fresh {
		old := t.number <= l.before
		switch {
		case !old && p.reached(l, t):
		case l.former || !old && t.from == "":
			e.whole = append(e.whole, t.id)
		default:
			e.have = append(e.have, t.id)
		}
	}
	return e
}

// reached reports whether the node that has sent a transaction sees to a peer; mu is held.
func (p *Pool) reached(l *link, t *entry) bool {
	source := p.links[t.from]
	return source == l || source != nil && source.reaches[l.peer.ID()]
}

// names is the list of a message of kindPeers; mu is held.
func (p *Pool) names() []byte {
	list, n := []byte{}, 0
	for name := range p.links {
		if n++; n > maxPeers {
			break // the others are offered what they have already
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

func (l *link) list(kind uint32, ids []id) {
	for part := range slices.Chunk(ids, maxIDs) {
		list := make([]byte, 0, len(part)*len(id{}))
		for _, i := range part {
			list = append(list, i[:]...)
		}
		l.tell(kind, list)
	}
}

func (l *link) tell(kind uint32, list []byte) {
	l.peer.Send(p2p.Envelope{
		ChannelID: control, Message: &ssproto.ChunkResponse{Format: kind, Chunk: list},
	})
}
