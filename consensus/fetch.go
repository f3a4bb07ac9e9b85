package consensus

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/statesync"
)

// Chunks has the chunks of snapshots that a joining node has fetched, also before it was started.
// Its methods are called from several goroutines.
type Chunks interface {
	// Begin says which snapshot is restored from now on; the application has accepted it.
	Begin(*abci.RequestOfferSnapshot)
	// Chunk returns a chunk of that snapshot, nil for one that a peer has to be asked for.
	Chunk(index uint32) []byte
	// Keep takes a chunk that a peer has sent. Nobody has looked at it.
	Keep(index uint32, chunk []byte)
	// End says that the node has its state. It is also called when there was nothing to fetch.
	End()
}

// reactorName is what CometBFT calls the reactor of state sync.
const reactorName = "STATESYNC"

// fetch stands between CometBFT's state sync and the peers. CometBFT asks a peer for each chunk and
// begins anew when its process ends; what Chunks has does not go out to the peer, but is answered
// here.
type fetch struct {
	chunks  Chunks // nil: every chunk is fetched
	to      receiver
	failed  error                         // of option
	now     atomic.Pointer[abci.Snapshot] // that is restored
	applied atomic.Uint32                 // its chunks that the application has taken

	// CometBFT forgets no snapshot that it has rejected, also when its peers were only away. In a
	// new round it takes each for another one.
	round   atomic.Uint64
	offered atomic.Bool  // some peer has a snapshot
	moved   atomic.Int64 // when it came further last, in Unix nanoseconds
	ended   atomic.Bool  // the node has its state, or gets it by blocks

	// requested has a chunkRequest for each awaited response. CometBFT takes the first chunk from
	// anyone, so even a rejected peer could keep ahead of the one that was asked.
	requested sync.Map

	availability availability
}

type chunkRequest struct {
	peer p2p.ID
	ssproto.ChunkRequest
}

// roundSize is the length of what an offer's metadata have behind them inside CometBFT.
const roundSize = 8

// receiver is what a reactor is to a peer.
type receiver interface{ Receive(p2p.Envelope) }

// Joining is how far state sync has come, zero when there is none.
type Joining struct {
	Height  uint64 // of the snapshot
	Chunks  uint32
	Applied uint32
	Waits   string // what it waits for, empty when it goes on
}

func (f *fetch) standing() Joining {
	s := f.now.Load()
	if s == nil {
		return Joining{}
	}
	return Joining{Height: s.Height, Chunks: s.Chunks, Applied: f.applied.Load()}
}

// option is a node.Option that puts a reactor in place of CometBFT's, which it wraps.
func (f *fetch) option(n *node.Node) {
	if !n.Config().StateSync.Enable {
		return
	}
	r, _ := n.Switch().Reactor(reactorName)
	own, ok := r.(*statesync.Reactor)
	if !ok {
		f.failed = fmt.Errorf("the reactor of state sync is a %T", r)
		return
	}
	f.to = own
	node.CustomReactors(map[string]p2p.Reactor{reactorName: &fetchReactor{own, f}})(n)
}

// restores tells whether a message is about the snapshot that is restored.
func (f *fetch) restores(height uint64, format uint32) bool {
	s := f.now.Load()
	return s != nil && s.Height == height && s.Format == format
}

// fetchReactor sees what peers send. CometBFT keeps the sender of an offer to ask it for chunks.
type fetchReactor struct {
	*statesync.Reactor
	fetch *fetch
}

// Receive implements p2p.Reactor.
func (r *fetchReactor) Receive(e p2p.Envelope) {
	switch m := e.Message.(type) {
	case *ssproto.SnapshotsResponse:
		r.fetch.offered.Store(true)
		if r.fetch.restores(m.Height, m.Format) {
			r.fetch.availability.current.Store(true)
		} else {
			r.fetch.availability.other.Store(true)
		}
		e.Src = &fetchPeer{e.Src, r.fetch}
		offer := *m
		offer.Metadata = binary.BigEndian.AppendUint64(slices.Clip(m.Metadata), r.fetch.round.Load())
		e.Message = &offer
	case *ssproto.ChunkResponse:
		request := ssproto.ChunkRequest{Height: m.Height, Format: m.Format, Index: m.Index}
		if _, ok := r.fetch.requested.LoadAndDelete(chunkRequest{e.Src.ID(), request}); !ok {
			return
		}
		if m.Missing || !r.fetch.restores(m.Height, m.Format) {
			break
		}
		r.fetch.availability.current.Store(true)
		if r.fetch.chunks != nil {
			r.fetch.chunks.Keep(m.Index, m.Chunk)
		}
	}
	r.Reactor.Receive(e)
}

// fetchPeer is a peer that is asked only for chunks that are not here.
type fetchPeer struct {
	p2p.Peer
	fetch *fetch
}

// Send implements p2p.Peer.
func (p *fetchPeer) Send(e p2p.Envelope) bool {
	m, ok := e.Message.(*ssproto.ChunkRequest)
	if !ok {
		return p.Peer.Send(e)
	}
	var chunk []byte
	if p.fetch.chunks != nil && p.fetch.restores(m.Height, m.Format) {
		chunk = p.fetch.chunks.Chunk(m.Index)
	}
	if chunk == nil {
		p.fetch.requested.Store(chunkRequest{p.ID(), *m}, true)
		return p.Peer.Send(e)
	}
	go p.fetch.deliver(m, chunk)
	return true
}

// deliver answers a request of CometBFT locally.
func (f *fetch) deliver(m *ssproto.ChunkRequest, chunk []byte) {
	f.to.Receive(p2p.Envelope{
		ChannelID: statesync.ChunkChannel, Src: self{},
		Message: &ssproto.ChunkResponse{
			Height: m.Height, Format: m.Format, Index: m.Index, Chunk: chunk,
		},
	})
}

// self is the sender of what is here. It has no id, so nobody is banned should it be wrong.
type self struct{ p2p.Peer }

func (self) ID() p2p.ID      { return "" }
func (self) IsRunning() bool { return false }
func (self) String() string  { return "this node" }

// fetchApp notes what the application accepts, and when it has its state.
type fetchApp struct {
	abci.Application
	fetch *fetch
	ended sync.Once
	offer sync.Mutex // held while the application decides
}

// ListSnapshots implements abci.Application. It withholds a snapshot until the two headers that
// verify it exist. On a halted network, a joining node would wait for them instead of using an
// older snapshot or block sync, although the network may be waiting for that node.
func (a *fetchApp) ListSnapshots(ctx context.Context, r *abci.RequestListSnapshots) (
	*abci.ResponseListSnapshots, error,
) {
	list, err := a.Application.ListSnapshots(ctx, r)
	if err != nil || len(list.Snapshots) == 0 {
		return list, err
	}
	info, err := a.Info(ctx, proxy.RequestInfo)
	if err != nil {
		return nil, err
	}
	return &abci.ResponseListSnapshots{Snapshots: slices.DeleteFunc(slices.Clone(list.Snapshots),
		func(s *abci.Snapshot) bool { return int64(s.Height)+2 > info.LastBlockHeight })}, nil
}

// OfferSnapshot implements abci.Application.
func (a *fetchApp) OfferSnapshot(ctx context.Context, r *abci.RequestOfferSnapshot) (
	*abci.ResponseOfferSnapshot, error,
) {
	a.offer.Lock()
	defer a.offer.Unlock()
	if a.fetch.ended.Load() {
		return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_ABORT}, nil
	}
	if n := len(r.Snapshot.Metadata) - roundSize; a.fetch.to != nil && n >= 0 {
		s := *r.Snapshot
		s.Metadata = s.Metadata[:n]
		r = &abci.RequestOfferSnapshot{Snapshot: &s, AppHash: r.AppHash}
	}
	resp, err := a.Application.OfferSnapshot(ctx, r)
	if err == nil && resp.Result == abci.ResponseOfferSnapshot_ACCEPT {
		if a.fetch.chunks != nil {
			a.fetch.chunks.Begin(r)
		}
		a.fetch.applied.Store(0)
		a.fetch.moved.Store(time.Now().UnixNano())
		a.fetch.now.Store(r.Snapshot)
	}
	return resp, err
}

// ApplySnapshotChunk implements abci.Application.
func (a *fetchApp) ApplySnapshotChunk(ctx context.Context, r *abci.RequestApplySnapshotChunk) (
	*abci.ResponseApplySnapshotChunk, error,
) {
	if abandons(r) {
		return &abci.ResponseApplySnapshotChunk{
			Result: abci.ResponseApplySnapshotChunk_REJECT_SNAPSHOT,
		}, nil
	}
	resp, err := a.Application.ApplySnapshotChunk(ctx, r)
	if err == nil && resp.Result == abci.ResponseApplySnapshotChunk_ACCEPT {
		a.fetch.applied.Store(r.Index + 1)
		a.fetch.moved.Store(time.Now().UnixNano())
	}
	return resp, err
}

// FinalizeBlock implements abci.Application. Until there is a block to execute, CometBFT may not
// have noted the restored state, and would begin anew after a crash.
func (a *fetchApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	a.ended.Do(func() {
		a.fetch.ended.Store(true)
		a.fetch.now.Store(nil)
		if a.fetch.chunks != nil {
			a.fetch.chunks.End()
		}
	})
	return a.Application.FinalizeBlock(ctx, r)
}
