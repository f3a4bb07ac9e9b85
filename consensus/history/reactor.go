package history

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/p2p/conn"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	sm "github.com/cometbft/cometbft/state"

	"weir/app/headertree"
)

// Limits of a response.
const (
	batchHeaders = 200     // headers per response
	batchBytes   = 1 << 20 // no header is added beyond this size
	batchHashes  = 16_384  // hashes per response
	maxResponse  = 8 << 20 // bytes; enough for a header with 10,000 validators
)

// Timing of requests.
const (
	requestTimeout = 10 * time.Second
	retryInterval  = 300 * time.Millisecond
)

// giveUpAfter is how long all peers may report a header as missing before the node continues
// without it. It is a variable for tests.
var giveUpAfter = 10 * time.Second

// channel is the reactor's p2p channel. Peers that run older releases lack it and are not asked.
const channel = byte(0x57)

// ReactorName is the reactor's name in CometBFT's switch.
const ReactorName = "HISTORY"

// Kinds of request, sent in the Format field.
const (
	formatHeaders uint32 = 1 // light blocks from a height downwards
	formatHashes  uint32 = 2 // header hashes from a height upwards
	formatChanges uint32 = 3 // changes of the validator set above a height
)

// Reactor serves old headers, header hashes and changes of the validator set to peers, and fetches
// them from peers. It reuses the chunk messages of state sync, which carry a height, a format and
// bytes.
type Reactor struct {
	p2p.BaseReactor
	Chain  string
	Window *Window
	Store  *Store

	fetchMu    sync.Mutex // allows one fetch at a time
	responses  chan response
	waitingFor atomic.Pointer[string]
}

type response struct {
	from  p2p.ID
	chunk *ssproto.ChunkResponse
}

// NewReactor returns a reactor for CometBFT's switch. Window and Store must be set before it
// starts.
func NewReactor(chain string) *Reactor {
	r := &Reactor{Chain: chain, responses: make(chan response, 1)}
	r.BaseReactor = *p2p.NewBaseReactor(ReactorName, r)
	return r
}

// GetChannels implements p2p.Reactor.
func (r *Reactor) GetChannels() []*conn.ChannelDescriptor {
	return []*conn.ChannelDescriptor{{
		ID: channel, Priority: 1, SendQueueCapacity: 4, RecvMessageCapacity: maxResponse,
		MessageType: &ssproto.Message{},
	}}
}

// Receive implements p2p.Reactor.
func (r *Reactor) Receive(e p2p.Envelope) {
	switch m := e.Message.(type) {
	case *ssproto.ChunkRequest:
		var chunk []byte
		switch m.Format {
		case formatHeaders:
			chunk = r.headers(int64(m.Height))
		case formatHashes:
			chunk = r.hashes(int64(m.Height))
		case formatChanges:
			chunk = r.changes(int64(m.Height))
		}
		e.Src.TrySend(p2p.Envelope{ChannelID: channel, Message: &ssproto.ChunkResponse{
			Height: m.Height, Format: m.Format, Chunk: chunk, Missing: len(chunk) == 0,
		}})
	case *ssproto.ChunkResponse:
		select {
		case r.responses <- response{e.Src.ID(), m}:
		default: // unsolicited response
		}
	}
}

// headers returns the response to a request for headers. Unreadable headers are reported as
// missing.
func (r *Reactor) headers(from int64) (b []byte) {
	// CometBFT panics on unreadable data; a peer's request must not crash the node
	defer func() { _ = recover() }()
	b, _ = r.Window.encode(from)
	return b
}

// hashes returns the response to a request for header hashes, starting at height from and ending at
// the last block at the latest.
func (r *Reactor) hashes(from int64) (b []byte) {
	defer func() { _ = recover() }() // as in headers
	if r.Store.StoreHashes(r.Window.Blocks.Height()) != nil {
		return nil
	}
	for h := from; h < from+batchHashes; h++ {
		hash, err := r.Store.Hash(h)
		if err != nil {
			break
		}
		b = append(b, hash[:]...)
	}
	return b
}

// WaitingFor describes what the node is waiting for, or returns "" if it is not waiting.
func (r *Reactor) WaitingFor() string {
	if text := r.waitingFor.Load(); text != nil {
		return *text
	}
	return ""
}

var errMissing = errors.New("the peer does not have it")

// request sends a request to a peer and waits for the response.
func (r *Reactor) request(
	ctx context.Context, p p2p.Peer, height int64, format uint32,
) ([]byte, error) {
	for len(r.responses) > 0 { // discard late responses
		<-r.responses
	}
	if !p.Send(p2p.Envelope{ChannelID: channel, Message: &ssproto.ChunkRequest{
		Height: uint64(height), Format: format,
	}}) {
		return nil, errMissing
	}
	for end := time.After(requestTimeout); ; {
		select {
		case a := <-r.responses:
			if a.from != p.ID() || a.chunk.Height != uint64(height) || a.chunk.Format != format {
				continue
			}
			if a.chunk.Missing || len(a.chunk.Chunk) == 0 {
				return nil, errMissing
			}
			return a.chunk.Chunk, nil
		case <-end:
			return nil, errors.New("the peer does not answer")
		case <-r.Quit():
			return nil, errStopped
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

var errStopped = errors.New("the node is stopping")

// Fill fetches the missing headers, commits and validator sets that evidence can refer to. Without
// them, the node would halt at a block that contains such evidence.
//
// It also returns nil if no peer has them, because no node could then submit such evidence.
func (r *Reactor) Fill(ctx context.Context, st *sm.State) error {
	r.fetchMu.Lock()
	defer r.fetchMu.Unlock()
	defer r.waitingFor.Store(nil)
	for missingSince := (time.Time{}); ; {
		n, err := r.Window.missing(st)
		if err != nil || n == nil {
			return err
		}
		text := fmt.Sprintf("the headers below %d, which evidence of misbehaviour can refer to",
			n.height+1)
		r.waitingFor.Store(&text)
		peers := r.Switch.Peers().Copy()
		got, allMissing := false, len(peers) > 0
		for _, p := range peers {
			chunk, err := r.request(ctx, p, n.height, formatHeaders)
			if errors.Is(err, errStopped) || ctx.Err() != nil {
				return err
			}
			if err == nil {
				err = r.storeResponse(n, chunk)
			}
			if err == nil {
				got = true
				break
			}
			if !errors.Is(err, errMissing) {
				allMissing = false
				r.Logger.Error("failed to fetch valid headers from a peer", "peer", p.ID(), "height", n.height,
					"err", err)
			}
		}
		switch {
		case got || !allMissing:
			missingSince = time.Time{}
		case missingSince.IsZero():
			missingSince = time.Now()
		case time.Since(missingSince) > giveUpAfter:
			r.Logger.Info("no peer has the older headers that evidence can refer to", "below", n.height+1)
			return nil
		}
		if !got && !r.sleep(ctx) {
			return errStopped
		}
	}
}

func (r *Reactor) storeResponse(n *missingHeader, chunk []byte) error {
	list, err := decode(r.Chain, chunk)
	if err != nil {
		return err
	}
	return r.Window.store(n, r.Chain, list)
}

func (r *Reactor) sleep(ctx context.Context) bool {
	select {
	case <-time.After(retryInterval):
		return true
	case <-r.Quit():
	case <-ctx.Done():
	}
	return false
}

// FillHashes fetches the header hashes that are in tree but not stored on this node.
//
// Errors: ErrNoBlock if no peer has them.
func (r *Reactor) FillHashes(ctx context.Context, tree *headertree.Tree) error {
	r.fetchMu.Lock()
	defer r.fetchMu.Unlock()
	first := int64(tree.First)
	known, _ := r.Store.Hashes()
	if known <= first {
		return nil
	}
	var errs []error
	for _, p := range r.Switch.Peers().Copy() {
		var all [][32]byte
		var failed error
		for first+int64(len(all)) < known {
			chunk, err := r.request(ctx, p, first+int64(len(all)), formatHashes)
			if err == nil && len(chunk)%32 != 0 {
				err = errors.New("malformed header hashes")
			}
			if failed = err; err != nil {
				break
			}
			for ; len(chunk) > 0 && first+int64(len(all)) < known; chunk = chunk[32:] {
				all = append(all, [32]byte(chunk))
			}
		}
		if failed == nil {
			failed = r.Store.Fill(tree, all)
		}
		if failed == nil {
			return nil
		}
		errs = append(errs, failed)
	}
	return fmt.Errorf("%w: this node has no header hashes below height %d, and its peers supplied "+
		"none: %v",
		ErrNoBlock, known, errors.Join(errs...))
}
