package readindex

import (
	"sync"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/p2p/conn"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/remotesigner"
)

// ReactorName is the reactor's name in CometBFT's switch.
const ReactorName = "READINDEX"

const channel = byte(0x59)

// Kinds of message. Messages reuse the chunk response of state sync: Format is the kind and Chunk
// is the payload. In a request, Index is the number of remaining hops.
const (
	kindRequest uint32 = 1
	kindVote    uint32 = 2
)

const (
	maxHops   = 3    // relays between a node and a validator
	maxRoutes = 4096 // relayed requests whose return route is remembered
)

// Chain provides the reactor with its node's consensus state.
type Chain interface {
	// Precommitted returns the highest height at which the node may have precommitted a block.
	Precommitted() int64
	// Stored returns the height of the consensus state, which is saved just after the application's
	// Commit, and the validators of the two heights after it.
	Stored() (height int64, next [2]*types.ValidatorSet, err error)
}

// Reactor answers and relays the requests of peers, and sends this node's own requests.
type Reactor struct {
	p2p.BaseReactor
	chainID string
	public  crypto.PubKey
	chain   Chain

	key    crypto.PrivKey // nil with a remote signer
	remote *remotesigner.Listener
	queued chan queuedRequest

	votes chan vote // for the running round
	rounds
	progress

	routeMu sync.Mutex
	routes  map[nonce]p2p.ID // the peer from which each relayed request came
	order   []nonce          // the keys of routes, oldest first
}

// New returns a reactor that signs with a validator's key.
func New(chainID string, key crypto.PrivKey, chain Chain) *Reactor {
	r := newReactor(chainID, key.PubKey(), chain)
	r.key = key
	return r
}

func newReactor(chainID string, key crypto.PubKey, chain Chain) *Reactor {
	r := &Reactor{
		chainID: chainID, public: key, chain: chain, votes: make(chan vote, 1024),
		routes: map[nonce]p2p.ID{},
	}
	r.BaseReactor = *p2p.NewBaseReactor(ReactorName, r)
	r.progress.init()
	return r
}

// GetChannels implements p2p.Reactor.
func (r *Reactor) GetChannels() []*conn.ChannelDescriptor {
	return []*conn.ChannelDescriptor{{
		ID: channel, Priority: 7, SendQueueCapacity: 256, RecvMessageCapacity: 1024,
		MessageType: &ssproto.Message{},
	}}
}

// Receive implements p2p.Reactor. It ignores messages that it does not understand.
func (r *Reactor) Receive(e p2p.Envelope) {
	m, ok := e.Message.(*ssproto.ChunkResponse)
	switch {
	case !ok:
	case m.Format == kindRequest && len(m.Chunk) == len(nonce{}):
		r.answer(e.Src, nonce(m.Chunk), min(m.Index, maxHops))
	case m.Format == kindVote:
		if v, ok := decodeVote(m.Chunk); ok {
			r.route(v)
		}
	}
}

func (r *Reactor) answer(from p2p.Peer, n nonce, hops uint32) {
	if hops > 0 {
		if !r.remember(n, from.ID()) {
			return
		}
		r.broadcast(n, hops-1, from.ID())
	}
	deliver := func(v vote) { send(from, kindVote, 0, v.encode()) }
	if r.remote != nil {
		r.enqueue(n, deliver)
	} else if v, err := signVote(r.key, r.chainID, n, r.ownHeight()); err == nil {
		deliver(v)
	}
}

// ownHeight returns this node's answer to a request. For safety, it must be read after the nonce
// was created.
func (r *Reactor) ownHeight() int64 {
	committed, _ := r.committed()
	return max(r.chain.Precommitted(), committed)
}

// remember records the peer to which votes for a request are returned, or "" for this node. It
// reports whether the request is new.
func (r *Reactor) remember(n nonce, from p2p.ID) bool {
	r.routeMu.Lock()
	defer r.routeMu.Unlock()
	if _, seen := r.routes[n]; seen {
		return false
	}
	if len(r.order) == maxRoutes {
		delete(r.routes, r.order[0])
		r.order = r.order[1:]
	}
	r.routes[n], r.order = from, append(r.order, n)
	return true
}

// route forwards a vote to its requester.
func (r *Reactor) route(v vote) {
	r.routeMu.Lock()
	to, known := r.routes[v.nonce]
	r.routeMu.Unlock()
	switch {
	case !known:
	case to == "":
		select {
		case r.votes <- v:
		default: // the round will retry
		}
	default:
		if p := r.Switch.Peers().Get(to); p != nil {
			send(p, kindVote, 0, v.encode())
		}
	}
}

func (r *Reactor) broadcast(n nonce, hops uint32, except p2p.ID) {
	for _, p := range r.Switch.Peers().Copy() {
		if p.ID() != except {
			send(p, kindRequest, hops, n[:])
		}
	}
}

func send(to p2p.Peer, kind, hops uint32, body []byte) {
	to.TrySend(p2p.Envelope{
		ChannelID: channel, Message: &ssproto.ChunkResponse{Format: kind, Index: hops, Chunk: body},
	})
}
