package submit

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/ledger/store"
	"weir/node/session"
	"weir/node/writepath"
	"weir/protocol"
	"weir/stream/value"
)

type (
	Write = session.Write
	Rows  = session.Rows
)

// manualChain is a single-node network with the real application, whose blocks the test commits.
type manualChain struct {
	t    testing.TB
	app  *app.App
	hub  *Hub
	gate *Gateway

	mu     sync.Mutex
	pool   [][]byte
	height int64
	bodies int  // transactions included in blocks
	lossy  bool // drop submitted transactions
	full   bool
	kept   map[int64]decided
	asked  int // the number of blocks read
	behind bool

	keys    map[string]ed25519.PrivateKey // the gateway keys
	domain  tx.Domain
	genesis []byte
}

// decided is a retained block.
type decided struct {
	txs [][]byte
	did []*abci.ExecTxResult
}

// gateway returns a newly started gateway for a node of the network.
func (b *manualChain) gateway(name string) *Gateway {
	b.t.Helper()
	g, err := NewGateway(name, b.keys[name], b.domain, b.genesis, New(b.app, b.hub, b))
	if err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(g.Close)
	return g
}

// Results implements Chain.
func (b *manualChain) Results(h int64) ([]*abci.ExecTxResult, bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.asked++
	d, kept := b.kept[h]
	return d.did, kept, nil
}

// Block implements Chain.
func (b *manualChain) Block(h int64) (*types.Block, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return &types.Block{Data: types.Data{Txs: types.ToTxs(b.kept[h].txs)}}, nil
}

// CatchingUp implements Chain.
func (b *manualChain) CatchingUp() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.behind
}

func newManualChain(t testing.TB, version uint32) *manualChain {
	t.Helper()
	pub, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	second, other, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	state, err := json.Marshal(auth.Genesis{
		ProtocolVersion: version, Parameters: auth.DefaultParameters(),
		Gateways: []auth.Gateway{{Node: "n", Key: auth.Key(pub)}, {Node: "other", Key: auth.Key(second)}},
		Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
			Keys: []auth.RoleKey{},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	b := &manualChain{t: t, hub: NewHub(), genesis: state, kept: map[int64]decided{}}
	domain := tx.Domain{ChainID: "by-hand", GenesisHash: sha256.Sum256(state)}
	b.app, err = app.New(app.Config{
		Domain: domain, Store: store.NewMemory(), OnCommit: b.hub.Committed, Wants: b.hub.Waits,
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = b.app.InitChain(t.Context(), &abci.RequestInitChain{
		ChainId: "by-hand", AppStateBytes: state, InitialHeight: 1, Time: time.Unix(1, 0),
	})
	if err != nil {
		t.Fatal(err)
	}
	b.keys, b.domain = map[string]ed25519.PrivateKey{"n": key, "other": other}, domain
	b.gate = b.gateway("n")
	b.block()
	for _, s := range []string{
		"CREATE STREAM a (v int NOT NULL)", "CREATE STREAM b (v int)",
		"CREATE TABLE t (id int PRIMARY KEY)",
	} {
		b.blocksUntil(func() {
			w := Write{Role: "weir", Statements: []string{s}}
			if _, err := b.gate.Write(t.Context(), w); err != nil {
				t.Error(err)
			}
		})
	}
	return b
}

// PrecheckTx implements Chain.
func (b *manualChain) PrecheckTx([]byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.full {
		return fmt.Errorf("submit: %w", mempool.ErrMempoolIsFull{NumTxs: 1, MaxTxs: 1})
	}
	return nil
}

// SubmitTx implements Chain.
func (b *manualChain) SubmitTx(ctx context.Context, raw []byte) (uint32, string, error) {
	if err := b.PrecheckTx(raw); err != nil {
		return 0, "", err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	r, err := b.app.CheckTx(ctx, &abci.RequestCheckTx{Tx: raw})
	if err != nil || r.Code != 0 {
		return r.Code, r.Log, err
	}
	if !b.lossy {
		b.pool = append(b.pool, raw)
	}
	return 0, "", nil
}

// set makes the mempool drop transactions or report that it is full.
func (b *manualChain) set(lossy, full bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lossy, b.full = lossy, full
}

// block commits a block with the transactions in the mempool.
func (b *manualChain) block() {
	b.mu.Lock()
	defer b.mu.Unlock()
	ctx := context.Background()
	b.height++
	at := time.Unix(1+b.height, 0)
	p, err := b.app.PrepareProposal(ctx, &abci.RequestPrepareProposal{
		Height: b.height, Time: at, Txs: b.pool, MaxTxBytes: 4 << 20,
	})
	if err != nil {
		b.t.Error(err)
		return
	}
	b.pool = nil
	b.bodies += len(p.Txs)
	r, err := b.app.FinalizeBlock(ctx, &abci.RequestFinalizeBlock{
		Height: b.height, Time: at, Txs: p.Txs, Hash: make([]byte, 32),
	})
	if err == nil {
		b.kept[b.height] = decided{p.Txs, r.TxResults}
		_, err = b.app.Commit(ctx, nil)
	}
	if err != nil {
		b.t.Error(err)
	}
}

// blocksUntil commits blocks until f returns.
func (b *manualChain) blocksUntil(f func()) {
	b.t.Helper()
	done := make(chan struct{})
	go func() { defer close(done); f() }()
	for end := time.After(2 * time.Minute); ; {
		select {
		case <-done:
			return
		case <-end:
			b.t.Fatal("somebody waits for ever")
		case <-time.After(2 * time.Millisecond):
			b.block()
		}
	}
}

// rows returns one row for a stream. A nil value is NULL.
func (b *manualChain) rows(stream string, v *int) Rows {
	def := b.app.Snapshot().Catalog.Lookup(stream)
	col := value.NewVec(value.Of(value.Int4), 1)
	if v == nil {
		col.AppendNull()
	} else {
		col.AppendInt(int64(*v))
	}
	return Rows{Relation: def.ID, Version: def.Version, Cols: []*value.Vec{col}, N: 1}
}

func (b *manualChain) insert(ctx context.Context, stream string, v *int, wait time.Duration) (
	app.TxResult, error,
) {
	return b.gate.Write(ctx, Write{Role: "weir", Rows: []Rows{b.rows(stream, v)}, Wait: wait})
}

// wantRows fails the test unless a stream has the given number of rows.
func (b *manualChain) wantRows(stream string, want uint64) {
	b.t.Helper()
	s := b.app.Snapshot()
	lane, err := s.Lane(tx.Lane{
		Role: "weir", Writer: auth.GatewayPrefix + "n", Relation: s.Catalog.Lookup(stream).ID,
	})
	if err != nil || lane.LastSeq != want {
		b.t.Errorf("%s has %d rows, want %d: %v", stream, lane.LastSeq, want, err)
	}
}

// TestInsertsOfManySessionsShareTransactions checks that each session gets the receipt for its own
// row, however many share a transaction.
func TestInsertsOfManySessionsShareTransactions(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	before := b.bodies
	var mu sync.Mutex
	at := map[uint64]bool{}
	var all sync.WaitGroup
	for i := range 300 {
		all.Go(func() {
			r, err := b.insert(t.Context(), "a", &i, 0)
			mu.Lock()
			defer mu.Unlock()
			if err != nil || len(r.Ops) != 1 || r.Ops[0].Rows != 1 || at[r.Ops[0].FirstOffset] {
				t.Errorf("insert %d: %+v, %v", i, r, err)
				return
			}
			at[r.Ops[0].FirstOffset] = true
		})
	}
	time.Sleep(50 * time.Millisecond) // let all inserts queue up
	b.blocksUntil(all.Wait)
	b.wantRows("a", 300)
	if n := b.bodies - before; n > 20 {
		t.Errorf("300 rows took %d bodies", n)
	}
}

// TestOneBadRowDoesNotFailItsNeighbours checks that each valid row is applied exactly once and no
// invalid row is applied. The rows are identical, so an abandoned transaction looks like the ones
// that follow it.
func TestOneBadRowDoesNotFailItsNeighbours(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	one := 1
	var all sync.WaitGroup
	for i := range 200 {
		all.Go(func() {
			v := &one
			if i%50 == 7 {
				v = nil
			}
			_, err := b.insert(t.Context(), "a", v, 0)
			rej := tx.AsReject(err)
			if (v != nil || rej == nil || rej.SQLState != "23502") && (v == nil || err != nil) {
				t.Errorf("insert %d: %v", i, err)
			}
		})
	}
	b.blocksUntil(all.Wait)
	b.wantRows("a", 196)
}

// TestLostTransactionIsSignedAgain checks that sessions do not notice when the mempool drops a
// transaction and thereby invalidates its successors.
func TestLostTransactionIsSignedAgain(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.set(true, false)
	var all sync.WaitGroup
	for i := range 20 {
		all.Go(func() {
			if _, err := b.insert(t.Context(), "a", &i, 0); err != nil {
				t.Error(err)
			}
		})
	}
	all.Go(func() {
		_, err := b.gate.Write(t.Context(), Write{Role: "weir", Statements: []string{
			"INSERT INTO t VALUES (1)",
		}})
		if err != nil {
			t.Error(err)
		}
	})
	time.Sleep(50 * time.Millisecond)
	b.set(false, false)
	b.blocksUntil(all.Wait)
	b.wantRows("a", 20)
}

// TestCanceledInsertIsNeverAppliedLater also checks that a cancellation which comes too late
// returns the real outcome.
func TestCanceledInsertIsNeverAppliedLater(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	for _, lost := range []bool{false, true} {
		b.set(lost, false)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(400*time.Millisecond, cancel) // after the insert has been sent
		var err error
		ended := make(chan struct{})
		go func() { defer close(ended); _, err = b.insert(ctx, "a", new(int), 0) }()
		time.Sleep(450 * time.Millisecond)
		select {
		case <-ended:
			t.Fatalf("answered %v before its outcome was known", err)
		default:
		}
		b.blocksUntil(func() { <-ended })
		if lost != errors.Is(err, context.Canceled) || !lost && err != nil {
			t.Errorf("lost %v: %v", lost, err)
		}
	}
	b.set(false, false)
	for range ValidBlocks {
		b.block()
	}
	b.wantRows("a", 1)
}

// TestInsertWithoutBlocksIsAnswered checks that an insert returns within its time limit when no
// blocks are made. It keeps its position in the lane, and the next insert follows it.
func TestInsertWithoutBlocksIsAnswered(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	_, err := b.insert(t.Context(), "a", new(int), 500*time.Millisecond)
	u, ok := errors.AsType[*writepath.UndecidedError](err)
	if !ok || u.Hash == [32]byte{} || u.Until != uint64(b.height)+ValidBlocks {
		t.Fatalf("without blocks: %v", err)
	}
	b.blocksUntil(func() {
		if _, err := b.insert(t.Context(), "a", new(int), 0); err != nil {
			t.Error(err)
		}
	})
	b.wantRows("a", 2)
}

// TestFullPoolIsNoInternalError checks for SQLSTATE 53000, whether CometBFT's or the application's
// limit is reached first.
func TestFullPoolIsNoInternalError(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.set(false, true)
	_, err := b.insert(t.Context(), "a", new(int), 0)
	if rej := tx.AsReject(err); rej == nil || rej.SQLState != "53000" {
		t.Errorf("a full pool: %v", err)
	}
}

func TestFullMempoolRefusesBeforeVerifying(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	for full, want := range map[bool]uint32{true: tx.CodePoolFull, false: tx.CodeMalformed} {
		b.set(false, full)
		r, err := b.gate.sub.Submit(t.Context(), []byte("not a transaction"))
		if err != nil || r.Rejected == nil || r.Rejected.Code != want {
			t.Errorf("full: %t: got %v, %v, want code %d", full, r.Rejected, err, want)
		}
	}
}

// TestMultiStreamWritesDoNotDeadlock checks that writes to several streams lock their lanes in a
// consistent order.
func TestMultiStreamWritesDoNotDeadlock(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	var all sync.WaitGroup
	for i := range 30 {
		all.Go(func() {
			rows := []Rows{b.rows("a", &i), b.rows("b", &i)}
			if i%2 == 0 {
				rows[0], rows[1] = rows[1], rows[0]
			}
			if _, err := b.gate.Write(t.Context(), Write{Role: "weir", Rows: rows}); err != nil {
				t.Error(err)
			}
			if _, err := b.insert(t.Context(), "a", &i, 0); err != nil {
				t.Error(err)
			}
		})
	}
	b.blocksUntil(all.Wait)
	b.wantRows("a", 60)
	b.wantRows("b", 30)
}
