package consensus

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/prometheus/client_golang/prometheus"
)

// relayNode is a validator with production timing, whose application the test can hold up.
type relayNode struct {
	chainApp
	*Node
	metrics   *prometheus.Registry
	executing sync.Mutex
	proposes  *atomic.Bool // shared by the network; while false, all proposals are empty
}

func (n *relayNode) PrepareProposal(ctx context.Context, r *abci.RequestPrepareProposal) (
	*abci.ResponsePrepareProposal, error,
) {
	if !n.proposes.Load() {
		return &abci.ResponsePrepareProposal{}, nil
	}
	return n.chainApp.PrepareProposal(ctx, r)
}

func (n *relayNode) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	n.executing.Lock()
	defer n.executing.Unlock()
	return n.chainApp.FinalizeBlock(ctx, r)
}

// received returns the bytes that have arrived on a channel.
func (n *relayNode) received(t *testing.T, channel string) (bytes float64) {
	families, err := n.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.Metric {
			for _, l := range m.Label {
				if f.GetName() == "cometbft_p2p_peer_receive_bytes_total" && l.GetValue() == channel {
					bytes += m.Counter.GetValue()
				}
			}
		}
	}
	return bytes
}

const (
	partsChannel, fetchedChannel = "0x21", "0x5b"
	largeTxBytes                 = 200_000
)

func (n *relayNode) submitLarge(t *testing.T, i int) string {
	tx := fmt.Sprint(i) + strings.Repeat("x", largeTxBytes)
	if code, _, err := n.SubmitTx(t.Context(), []byte(tx)); err != nil || code != 0 {
		t.Fatalf("submit: code %d, %v", code, err)
	}
	return tx
}

func relayNetwork(t *testing.T, edit func(i int, c *cfg.Config, homes []Home)) []*relayNode {
	homes, err := InitNetwork(memoryDir(t), 4, freePorts(t, 4), []byte(`{}`), "relay")
	if err != nil {
		t.Fatal(err)
	}
	var nodes []*relayNode
	var proposes atomic.Bool
	proposes.Store(true)
	for i, h := range homes {
		setProductionTiming(h.config)
		h.config.Consensus.CreateEmptyBlocksInterval = 20 * time.Millisecond
		edit(i, h.config, homes)
		n := &relayNode{metrics: prometheus.NewRegistry(), proposes: &proposes}
		if err = writeConfig(h.config); err == nil {
			n.Node, err = Start(t.Context(), Config{Home: h.Dir, App: n, Metrics: n.metrics})
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { n.Stop() })
		nodes = append(nodes, n)
	}
	for _, n := range nodes {
		awaitTrue(t, "consensus starts", func() bool { return !n.relay.WaitSync() })
	}
	return nodes
}

func awaitTrue(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("never true: %s", what)
		}
	}
}

// The nodes form a line, so most of them depend on forwarding. On a slow machine some blocks may
// fall back to CometBFT's gossip, but not all.
func TestPendingTransactionsAreNotSentAgainInBlocks(t *testing.T) {
	nodes := relayNetwork(t, func(i int, c *cfg.Config, homes []Home) {
		if c.P2P.PersistentPeers = ""; i > 0 {
			c.P2P.PersistentPeers = homes[i-1].Peer
		}
	})
	blockBytes := func() (sum float64) {
		for _, n := range nodes {
			sum += n.received(t, partsChannel) + n.received(t, fetchedChannel)
		}
		return sum
	}
	for i := range 50 {
		nodes[0].proposes.Store(false)
		tx := nodes[0].submitLarge(t, i)
		hash := nodes[0].pool.Hash([]byte(tx))
		awaitTrue(t, "it reaches the last node", func() bool { return nodes[3].pool.Lookup(hash) != nil })
		before := blockBytes()
		nodes[0].proposes.Store(true)
		for _, n := range nodes {
			findTx(t, n.Node, tx)
		}
		if blockBytes()-before < largeTxBytes {
			return
		}
	}
	t.Error("every block was sent in full")
}

func TestMemberThatWithholdsAndFloodsStallsNothing(t *testing.T) {
	nodes := relayNetwork(t, func(i int, c *cfg.Config, _ []Home) { c.Mempool.Broadcast = i > 0 })
	const pushChannel, kindCompact, kindFetch = 0x5a, 2, 5
	for _, peer := range nodes[0].node.Switch().Peers().Copy() {
		for i := range uint64(600) {
			for _, kind := range []uint32{kindCompact, kindFetch, 99} {
				m := &ssproto.ChunkResponse{Format: kind, Height: 1 + i%40, Chunk: make([]byte, 8<<10)}
				peer.Send(p2p.Envelope{ChannelID: pushChannel, Message: m})
			}
		}
	}
	tx := nodes[0].submitLarge(t, 0)
	for _, n := range nodes {
		findTx(t, n.Node, tx)
	}

	// A node that is far behind, and lacks the transactions, fetches the blocks.
	late := nodes[3]
	before := late.received(t, fetchedChannel)
	func() {
		late.executing.Lock()
		defer late.executing.Unlock()
		for i := range 6 {
			tx = nodes[0].submitLarge(t, 1+i)
			findTx(t, nodes[1].Node, tx)
		}
	}()
	findTx(t, late.Node, tx)
	awaitTrue(t, "blocks are fetched", func() bool {
		return late.received(t, fetchedChannel)-before > largeTxBytes
	})
}
