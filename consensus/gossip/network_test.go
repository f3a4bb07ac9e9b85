package gossip

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	abcicli "github.com/cometbft/cometbft/abci/client"
	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
	protomem "github.com/cometbft/cometbft/proto/tendermint/mempool"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/types"
)

// toggleApp accepts either all transactions or none. Those named "bulk" are not small.
type toggleApp struct {
	abci.BaseApplication
	refuses atomic.Bool
	checks  atomic.Int64
}

func (a *toggleApp) CheckTx(_ context.Context, r *abci.RequestCheckTx) (
	*abci.ResponseCheckTx, error,
) {
	if r.Type == abci.CheckTxType_New {
		defer a.checks.Add(1)
	}
	if a.refuses.Load() {
		return &abci.ResponseCheckTx{Code: 7, Log: "not now"}, nil
	}
	return &abci.ResponseCheckTx{GasUsed: int64(strings.Count(string(r.Tx), "bulk"))}, nil
}

// member is a node without consensus. It has CometBFT's mempool and switch, and the test commits
// its blocks.
type member struct {
	t       *testing.T
	app     *toggleApp
	pool    *Pool // nil for a legacy node
	theirs  *mempool.CListMempool
	reactor p2p.Reactor
	height  int64

	mu       sync.Mutex
	received []string
}

func newMember(t *testing.T, change func(*cfg.MempoolConfig)) *member {
	m, conf := &member{t: t, app: &toggleApp{}}, cfg.DefaultMempoolConfig()
	if change != nil {
		change(conf)
	}
	m.pool = NewPool(m.app, conf)
	m.theirs = newCometPool(conf, m.pool)
	m.reactor = &counting{m.pool.Attach(m.theirs), m}
	return m
}

// legacyMember returns a member with only CometBFT's mempool and reactor, as in earlier releases.
func legacyMember(t *testing.T) *member {
	m, conf := &member{t: t, app: &toggleApp{}}, cfg.DefaultMempoolConfig()
	m.theirs = newCometPool(conf, m.app)
	m.reactor = &counting{mempool.NewReactor(conf, m.theirs, false), m}
	return m
}

func newCometPool(conf *cfg.MempoolConfig, app abci.Application) *mempool.CListMempool {
	conn := proxy.NewAppConnMempool(abcicli.NewLocalClient(nil, app), proxy.NopMetrics())
	p := mempool.NewCListMempool(conf, conn, 0)
	p.EnableTxsAvailable()
	return p
}

// counting records the transactions that are received in full.
type counting struct {
	p2p.Reactor
	of *member
}

type peerAt int64

func (h peerAt) GetHeight() int64 { return int64(h) }

func (c *counting) InitPeer(p p2p.Peer) p2p.Peer {
	p.Set(types.PeerStateKey, peerAt(1<<40)) // CometBFT's reactor waits for this state
	return c.Reactor.InitPeer(p)
}

func (c *counting) Receive(e p2p.Envelope) {
	if m, ok := e.Message.(*protomem.Txs); ok {
		c.of.mu.Lock()
		c.of.received = append(c.of.received, string(m.Txs[0]))
		c.of.mu.Unlock()
	}
	c.Reactor.Receive(e)
}

func (m *member) got() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.received)
}

// network is a set of members and their switches.
type network struct {
	t        *testing.T
	members  []*member
	switches []*p2p.Switch
}

func newNetwork(t *testing.T, members ...*member) *network {
	n, conf := &network{t: t, members: members}, cfg.TestP2PConfig()
	conf.FlushThrottleTimeout = time.Millisecond
	n.switches = p2p.MakeConnectedSwitches(conf, len(members), func(i int, s *p2p.Switch) *p2p.Switch {
		s.SetLogger(log.NewNopLogger())
		s.AddReactor(ReactorName, members[i].reactor)
		return s
	}, func([]*p2p.Switch, int, int) {})
	t.Cleanup(func() {
		for _, s := range n.switches {
			_ = s.Stop()
		}
	})
	return n
}

func plain(t *testing.T, size int) *network {
	members := make([]*member, size)
	for i := range members {
		members[i] = newMember(t, nil)
	}
	return newNetwork(t, members...)
}

// connect connects pairs of members and waits until they have exchanged their lists of peers.
func (n *network) connect(pairs ...[2]int) {
	for _, p := range pairs {
		p2p.Connect2Switches(n.switches, p[0], p[1])
	}
	for i, m := range n.members {
		for k, other := range n.members {
			name := n.switches[k].NodeInfo().ID()
			if m.pool == nil || other.pool == nil || !other.pool.conf.Broadcast ||
				!n.switches[i].Peers().Has(name) {
				continue
			}
			until(n.t, "a list of peers", func() bool {
				m.pool.mu.Lock()
				defer m.pool.mu.Unlock()
				l := m.pool.links[name]
				return l != nil && len(l.reaches) == n.switches[k].Peers().Size()
			})
		}
	}
}

func (m *member) submit(txs ...string) {
	m.t.Helper()
	for _, tx := range txs {
		var err error
		if m.pool == nil {
			err = m.theirs.CheckTx([]byte(tx), nil, mempool.TxInfo{})
		} else {
			_, err = m.pool.Submit(m.t.Context(), []byte(tx))
		}
		if err != nil {
			m.t.Fatal(err)
		}
	}
}

// proposes returns the transactions that the member would propose.
func (m *member) proposes() (txs []string) {
	raw := m.theirs.ReapMaxTxs(-1).ToSliceOfBytes()
	if m.pool != nil {
		res, err := m.pool.PrepareProposal(m.t.Context(),
			&abci.RequestPrepareProposal{Txs: raw, MaxTxBytes: 1 << 30})
		if err != nil {
			m.t.Fatal(err)
		}
		raw = res.Txs
	}
	for _, tx := range raw {
		txs = append(txs, string(tx))
	}
	return txs
}

// holds waits until the member has exactly these transactions, in this order.
func (m *member) holds(txs ...string) {
	m.t.Helper()
	until(m.t, "transactions", func() bool { return slices.Equal(m.proposes(), txs) })
}

// commit commits a block with the same calls as CometBFT's executor.
func (m *member) commit(txs ...string) {
	m.t.Helper()
	var block types.Txs
	for _, tx := range txs {
		block = append(block, types.Tx(tx))
	}
	m.height++
	res, err := m.pool.FinalizeBlock(m.t.Context(),
		&abci.RequestFinalizeBlock{Height: m.height, Txs: block.ToSliceOfBytes()})
	m.theirs.Lock()
	defer m.theirs.Unlock()
	if err == nil {
		_, err = m.pool.Commit(m.t.Context(), nil)
	}
	if err == nil {
		err = m.theirs.Update(m.height, block, res.TxResults, nil, nil)
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

func until(t *testing.T, what string, there func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !there(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}
