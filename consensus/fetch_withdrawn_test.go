package consensus

import (
	"strings"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cometbft/cometbft/statesync"
)

func TestOnlyAWithdrawnSnapshotIsAbandoned(t *testing.T) {
	messages := map[rune]p2p.Envelope{
		's': {Message: &ssproto.SnapshotsResponse{Height: 8}},
		'o': {Message: &ssproto.SnapshotsResponse{Height: 10}},
		'c': {Message: &ssproto.ChunkResponse{Height: 8, Chunk: []byte{1}}},
		'm': {Message: &ssproto.ChunkResponse{Height: 8, Missing: true}},
	}
	almost := strings.Repeat("om.", withdrawnPolls-1)
	for _, c := range []struct {
		name, events string // keys of messages; a dot is a poll
		abandoned    bool
	}{
		{"too few polls", almost, false},
		{"enough polls", almost + "o.", true},
		{"one peer still offers it", almost + "so." + almost, false},
		{"a chunk arrives", almost + "co." + almost, false},
		{"the peers are unreachable", almost + "...", false},
	} {
		peer := &wire{received: make(chan p2p.Envelope, 1)}
		f := &fetch{to: peer}
		f.now.Store(&abci.Snapshot{Height: 8, Chunks: 2})
		r := &fetchReactor{statesync.NewReactor(cfg.StateSyncConfig{}, nil, nil, nil), f}
		for _, event := range c.events {
			if event == '.' {
				f.pollOffers(p2p.NewSwitch(cfg.DefaultP2PConfig(), nil))
				continue
			}
			(&fetchPeer{peer, f}).Send(p2p.Envelope{Message: &ssproto.ChunkRequest{Height: 8}})
			r.Receive(p2p.Envelope{Src: peer, Message: messages[event].Message})
		}
		if got := len(peer.received) > 0; got != c.abandoned {
			t.Errorf("%s: abandoned is %v", c.name, got)
		}
	}
	if abandons(&abci.RequestApplySnapshotChunk{Sender: "peer"}) {
		t.Error("a peer's empty chunk abandons the snapshot")
	}
}
