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
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	pub, key, err := ed25519.GenerateKey(nil)
	must(err)
	genesis := auth.Genesis{
		Gateways: []auth.Gateway{{Node: "node0", Key: auth.Key(pub)}},
		Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		}},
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
	gate, err := submit.NewGateway("node0", key, domain, state, sub)
	must(err)
	t.Cleanup(gate.Close)
	o := &Options{Log: slog.New(slog.DiscardHandler)}
	all := sessions(o, &states{app: a, hub: hub, key: gate.Key()}, sender{a, gate, count, hub})
	srv := pgwire.New(pgwire.Config{
		Backend: &dispatch.Backend{
			Sessions: all, Extensions: []dispatch.Extension{commands.Extension{}, subscribe.Extension{}},
		},
		Version: Version, Logger: o.Log,
	})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	go func() { _ = srv.Serve(ln) }()
	t.Cleanup(func() { _ = srv.Shutdown(ctx) })
	return ln.Addr().String(), a, gate
}
