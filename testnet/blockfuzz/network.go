package blockfuzz

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/ledger/store"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// network is one application with one member, driven without consensus.
type network struct {
	app    *app.App
	key    ed25519.PrivateKey
	domain tx.Domain
	height int64
	now    time.Time
	nonce  uint64
	last   *tx.Committed
	disk   *countingStore
}

// The role owns all relations. The clerk has only the privileges that it is granted, and is subject
// to policies.
const role, clerk = "weir", "clerk"

var genesisTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

var clerkKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

// unstarted returns a network without its application.
func unstarted() *network {
	seed := sha256.Sum256([]byte("blockfuzz"))
	return &network{
		key: ed25519.NewKeyFromSeed(seed[:]), domain: tx.Domain{ChainID: "blockfuzz", GenesisHash: seed},
		now: genesisTime,
	}
}

// newNetwork starts a network of the newest protocol version, with the default budgets divided by
// scale. The options can change the node's configuration and the parameters.
func newNetwork(scale uint64, options ...func(*app.Config, *auth.Parameters)) (*network, error) {
	return newNetworkOf(protocol.Newest, scale, options...)
}

func newNetworkOf(version uint32, scale uint64, options ...func(*app.Config, *auth.Parameters)) (
	*network, error,
) {
	n := unstarted()
	p := auth.ParametersOf(version)
	p.BlockWork, p.ViewWork, p.StepRows = p.BlockWork/scale, p.ViewWork/scale, p.StepRows/scale
	p.BackfillRows, p.Wasm = p.BackfillRows/scale, 1
	cfg := n.config(store.NewMemory())
	for _, option := range options {
		option(&cfg, &p)
	}
	state, err := json.Marshal(auth.Genesis{
		ProtocolVersion: version, Parameters: p, Gateways: []auth.Gateway{},
		Roles: []auth.Role{{
			Name: role, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{},
			Keys: []auth.RoleKey{{
				Key: auth.Key(n.key.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
				Admin: true,
			}},
		}, {
			Name: clerk, Rights: []string{}, Gateways: []string{},
			Keys: []auth.RoleKey{{
				Key: auth.Key(clerkKey.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
			}},
		}},
	})
	if err != nil {
		return nil, err
	}
	if n.app, err = app.New(cfg); err != nil {
		return nil, err
	}
	_, err = n.app.InitChain(context.Background(), &abci.RequestInitChain{
		ChainId: n.domain.ChainID, AppStateBytes: state, Time: n.now, InitialHeight: 1,
	})
	if err != nil {
		return nil, err
	}
	if err := n.finalize(nil); err != nil {
		return nil, err
	}
	return n, n.commit()
}

// config returns the configuration of the network's node.
func (n *network) config(kv store.KV) app.Config {
	n.disk = &countingStore{KV: kv}
	return app.Config{
		AdmitOnOldVersions: true,
		Domain:             n.domain, Store: n.disk, Each: inParallel, Versions: 1,
		OnCommit: func(c *tx.Committed) { n.last = c },
	}
}

// countingStore counts the bytes that are read from a store.
type countingStore struct {
	store.KV
	read atomic.Uint64
}

func (s *countingStore) Get(key []byte) (value []byte, ok bool, err error) {
	value, ok, err = s.KV.Get(key)
	s.read.Add(uint64(len(value)))
	return value, ok, err
}

func (s *countingStore) Scan(lo, hi []byte, visit func(key, value []byte) error) error {
	return s.KV.Scan(lo, hi, func(key, value []byte) error {
		s.read.Add(uint64(len(value)))
		return visit(key, value)
	})
}

// inParallel runs work on all processors, as a node does.
func inParallel(n int, f func(i int)) {
	var wg sync.WaitGroup
	workers := min(n, runtime.GOMAXPROCS(0))
	for w := range workers {
		wg.Go(func() {
			for i := w; i < n; i += workers {
				f(i)
			}
		})
	}
	wg.Wait()
}

// body is an unsigned transaction.
type body struct {
	ops      []*weirv1.Operation
	payloads [][]byte
	sql      bool // it declares its work
	bytes    int  // total length of its statements
	rows     int
	// restricted is set if the clerk signs it.
	restricted bool
	group      bool // its statements commit or fail separately
}

// sign signs a transaction that declares the given work for its SQL.
func (n *network) sign(b *body, work uint64) ([]byte, error) {
	n.nonce++
	h := &weirv1.Header{
		Role: role, ValidUntil: uint64(n.height + 100), Nonce: n.nonce, Operations: b.ops, Group: b.group,
	}
	key := n.key
	if b.restricted {
		key, h.Role = clerkKey, clerk
	}
	if b.sql {
		h.Quota = work
	}
	tx.Pack(h, n.app.Snapshot().TxLimits())
	return tx.Sign(key, n.domain, h, b.payloads)
}

// propose returns the subset of txs that fits in a block.
func (n *network) propose(txs [][]byte) ([][]byte, error) {
	r, err := n.app.PrepareProposal(context.Background(), &abci.RequestPrepareProposal{
		Txs: txs, MaxTxBytes: 4 << 20, Height: n.height + 1, Time: n.now,
	})
	if err != nil {
		return nil, fmt.Errorf("proposing block %d: %w", n.height+1, err)
	}
	return r.Txs, nil
}

func (n *network) finalize(txs [][]byte) error {
	n.height++
	n.now = n.now.Add(time.Second)
	hash := sha256.Sum256(fmt.Append(nil, n.height))
	_, err := n.app.FinalizeBlock(context.Background(), &abci.RequestFinalizeBlock{
		Txs: txs, Height: n.height, Time: n.now, Hash: hash[:],
	})
	return err
}

func (n *network) commit() error {
	_, err := n.app.Commit(context.Background(), &abci.RequestCommit{})
	return err
}
