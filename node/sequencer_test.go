package node

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/ledger/store"
	"weir/node/commands"
	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/submit"
	"weir/node/subscribe"
	"weir/stream/streamtest/machine"
)

var queryBytes = flag.Int64("sqldiff.memory", 1, "the bytes above which a query spills; 0: never")

// sequencer replaces consensus in tests. It executes each transaction immediately, in a separate
// block.
type sequencer struct {
	mu     sync.Mutex
	app    *app.App
	height int64
}

func (s *sequencer) PrecheckTx([]byte) error { return nil }

func (s *sequencer) SubmitTx(ctx context.Context, raw []byte) (uint32, string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	res, err := s.app.CheckTx(ctx, &abci.RequestCheckTx{Tx: raw})
	if err != nil || res.Code != 0 {
		return res.GetCode(), res.GetLog(), err
	}
	return 0, "", s.block(ctx, raw)
}

func (s *sequencer) block(ctx context.Context, txs ...[]byte) error {
	s.height++
	hash := sha256.Sum256(fmt.Append(nil, s.height))
	_, err := s.app.FinalizeBlock(ctx, &abci.RequestFinalizeBlock{
		Txs: txs, Height: s.height, Time: time.Now(), Hash: hash[:],
	})
	if err == nil {
		_, err = s.app.Commit(ctx, &abci.RequestCommit{})
	}
	return err
}

func (*sequencer) Results(int64) ([]*abci.ExecTxResult, bool, error) { return nil, false, nil }

func (*sequencer) Block(int64) (*types.Block, error) { return nil, errors.ErrUnsupported }

func (*sequencer) CatchingUp() bool { return false }

// ServeWithoutConsensus serves the PostgreSQL wire over the real sessions and application, in
// memory and with a sequencer in place of CometBFT. It returns the address.
func ServeWithoutConsensus(t testing.TB, found func(*auth.Genesis)) string {
	t.Helper()
	address, _ := ServeApplication(t, found)
	return address
}

// ServeApplication is like ServeWithoutConsensus, and also returns the application.
func ServeApplication(t testing.TB, found func(*auth.Genesis)) (string, *app.App) {
	t.Helper()
	address, a, _ := ServeGateway(t, found)
	return address, a
}

// ServeGateway is like ServeApplication, and also returns the gateway that signs for the node.
func ServeGateway(t testing.TB, found func(*auth.Genesis)) (string, *app.App, *submit.Gateway) {
	t.Helper()
	addresses, a, gates := serveNodes(t, 1, found)
	return addresses[0], a, gates[0]
}

// ServeNodes is like ServeWithoutConsensus for several nodes. Each has its own key, sessions and
// lock table, and all see a block at the same moment.
func ServeNodes(t testing.TB, n int, found func(*auth.Genesis)) (addresses []string) {
	t.Helper()
	addresses, _, _ = serveNodes(t, n, found)
	return addresses
}

func serveNodes(t testing.TB, n int, found func(*auth.Genesis)) (
	addresses []string, _ *app.App, gates []*submit.Gateway,
) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	genesis := auth.Genesis{
		Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		}},
	}
	keys := make([]ed25519.PrivateKey, n)
	for i := range keys {
		pub, key, err := ed25519.GenerateKey(nil)
		must(err)
		keys[i] = key
		genesis.Gateways = append(genesis.Gateways,
			auth.Gateway{Node: fmt.Sprint("node", i), Key: auth.Key(pub)})
	}
	found(&genesis)
	state, err := json.Marshal(genesis)
	must(err)
	ctx, hub, domain := t.Context(), submit.NewHub(), tx.Domain{ChainID: "sim"}
	count := newNodeMetrics()
	a, err := app.New(app.Config{
		Domain: domain, Store: store.NewMemory(), OnCommit: count.committed(hub), Wants: hub.Waits,
		Versions: 1, Executor: machine.Spilling(*queryBytes, &machine.TempFiles{}),
	})
	must(err)
	_, err = a.InitChain(ctx, &abci.RequestInitChain{
		ChainId: domain.ChainID, AppStateBytes: state, Time: time.Now(), InitialHeight: 1,
	})
	must(err)
	chain := &sequencer{app: a}
	must(chain.block(ctx))
	sub := submit.New(a, hub, chain)
	go sub.Run(ctx)
	for i, key := range keys {
		gate, err := submit.NewGateway(fmt.Sprint("node", i), key, domain, state, sub)
		must(err)
		t.Cleanup(gate.Close)
		from, to := &states{app: a, hub: hub, key: gate.Key()}, sender{a, gate, count, hub}
		addresses, gates = append(addresses, serveSessions(t, from, to)), append(gates, gate)
	}
	return addresses, a, gates
}

// serveSessions serves the PostgreSQL wire for one node, and returns its address.
func serveSessions(t testing.TB, from *states, to sender) string {
	t.Helper()
	o := &Options{Log: slog.New(slog.DiscardHandler)}
	all := sessions(o, from, to)
	all.Channels = &session.Channels{}
	all.Advisory = &session.AdvisoryLocks{Network: replicatedLocks{from, to}, Local: &all.RowLocks}
	t.Cleanup(all.Advisory.Close)
	srv := pgwire.New(pgwire.Config{
		Backend: &dispatch.Backend{
			Sessions: all, Extensions: []dispatch.Extension{commands.Extension{}, subscribe.Extension{}},
		},
		Version: Version, Logger: o.Log,
	})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = srv.Serve(ln) }()
	t.Cleanup(func() { _ = srv.Shutdown(t.Context()) })
	return ln.Addr().String()
}
