package consensus

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cometbft/cometbft/statesync"
)

// noted writes down what is asked of the chunks that are here, which are the even ones.
type noted struct{ calls []string }

func (n *noted) Begin(r *abci.RequestOfferSnapshot) {
	n.calls = append(n.calls, fmt.Sprintf("begin %d", r.Snapshot.Height))
}

func (n *noted) Chunk(i uint32) []byte {
	if i%2 == 1 {
		return nil
	}
	return []byte{byte(i), 1}
}

func (n *noted) Keep(i uint32, b []byte) {
	n.calls = append(n.calls, fmt.Sprintf("keep %d %x", i, b))
}

func (n *noted) End() { n.calls = append(n.calls, "end") }

// wire is a peer that notes what is sent to it, and a reactor that notes what it receives.
type wire struct {
	p2p.Peer
	sent     []p2p.Envelope
	received chan p2p.Envelope
}

func (w *wire) ID() p2p.ID { return "peer" }

func (w *wire) Send(e p2p.Envelope) bool {
	w.sent = append(w.sent, e)
	return true
}

func (w *wire) Receive(e p2p.Envelope) { w.received <- e }

// takes is an application that takes every snapshot but those of odd heights.
type takes struct{ abci.BaseApplication }

func (takes) OfferSnapshot(_ context.Context, r *abci.RequestOfferSnapshot) (
	*abci.ResponseOfferSnapshot, error,
) {
	if r.Snapshot.Height%2 == 1 {
		return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_REJECT}, nil
	}
	return &abci.ResponseOfferSnapshot{Result: abci.ResponseOfferSnapshot_ACCEPT}, nil
}

func (takes) ApplySnapshotChunk(context.Context, *abci.RequestApplySnapshotChunk) (
	*abci.ResponseApplySnapshotChunk, error,
) {
	return &abci.ResponseApplySnapshotChunk{Result: abci.ResponseApplySnapshotChunk_ACCEPT}, nil
}

// TestFetch: a chunk that is here is answered in nobody's name, and everything else goes to the
// peer as it is.
func TestFetch(t *testing.T) {
	chunks, w := &noted{}, &wire{received: make(chan p2p.Envelope, 1)}
	f := &fetch{chunks: chunks, to: w}
	app, peer := &fetchApp{Application: takes{}, fetch: f}, &fetchPeer{w, f}
	ask := func(height uint64, format, index uint32) (sent bool) {
		n := len(w.sent)
		peer.Send(p2p.Envelope{
			ChannelID: statesync.ChunkChannel,
			Message:   &ssproto.ChunkRequest{Height: height, Format: format, Index: index},
		})
		return len(w.sent) > n
	}
	if !ask(8, 1, 2) {
		t.Error("without a snapshot a request does not go out")
	}
	for _, height := range []uint64{7, 8} {
		r := &abci.RequestOfferSnapshot{Snapshot: &abci.Snapshot{Height: height, Format: 1, Chunks: 6}}
		if _, err := app.OfferSnapshot(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	if !ask(8, 1, 3) || !ask(8, 2, 2) || !ask(6, 1, 2) {
		t.Error("a request for what is not here does not go out")
	}
	if ask(8, 1, 2) {
		t.Error("a request for what is here goes out")
	}
	e := <-w.received
	m, ok := e.Message.(*ssproto.ChunkResponse)
	if !ok || e.ChannelID != statesync.ChunkChannel || e.Src.ID() != "" || m.Height != 8 ||
		m.Format != 1 || m.Index != 2 || !bytes.Equal(m.Chunk, []byte{2, 1}) {
		t.Errorf("the answer is %+v", e)
	}
	third := &abci.RequestApplySnapshotChunk{Index: 2, Chunk: m.Chunk}
	if _, err := app.ApplySnapshotChunk(t.Context(), third); err != nil {
		t.Fatal(err)
	}
	if got, want := f.standing(), (Joining{Height: 8, Chunks: 6, Applied: 3}); got != want {
		t.Errorf("it stands at %+v, not %+v", got, want)
	}
	ask(8, 1, 1)
	ask(9, 1, 1)
	ask(8, 2, 1)
	f.receive(t, w)
	for range 2 {
		if _, err := app.FinalizeBlock(t.Context(), &abci.RequestFinalizeBlock{}); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"begin 8", "keep 1 07", "end"}; !slices.Equal(chunks.calls, want) {
		t.Errorf("calls are %q, not %q", chunks.calls, want)
	}
	if !ask(8, 1, 2) || f.standing() != (Joining{}) {
		t.Error("it goes on behind the end")
	}
}

// receive sends chunks through the reactor, of which one is of the snapshot.
func (f *fetch) receive(t *testing.T, from p2p.Peer) {
	t.Helper()
	r := &fetchReactor{statesync.NewReactor(*cfg.DefaultStateSyncConfig(), nil, nil,
		statesync.NopMetrics()), f}
	for _, m := range []*ssproto.ChunkResponse{
		{Height: 8, Format: 1, Index: 1, Chunk: []byte{7}},
		{Height: 8, Format: 1, Index: 1, Chunk: []byte{6}}, // a second answer
		{Height: 8, Format: 1, Index: 5, Chunk: []byte{5}}, // unsolicited
		{Height: 8, Format: 1, Index: 3, Missing: true},
		{Height: 9, Format: 1, Index: 1, Chunk: []byte{8}},
		{Height: 8, Format: 2, Index: 1, Chunk: []byte{9}},
	} {
		r.Receive(p2p.Envelope{ChannelID: statesync.ChunkChannel, Src: from, Message: m})
	}
}
