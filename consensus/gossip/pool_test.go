package gossip

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/mempool"
)

// signalled reports whether CometBFT has been signalled to start a block.
func (m *member) signalled() bool {
	select {
	case <-m.theirs.TxsAvailable():
		return true
	default:
		return false
	}
}

// TestBlocksStartOnlyWhilePending checks that CometBFT starts blocks if and only if a transaction
// is pending.
func TestBlocksStartOnlyWhilePending(t *testing.T) {
	m := newMember(t, nil)
	step := func(when string, rings bool, txs ...string) {
		t.Helper()
		if got := m.signalled(); got != rings || !slices.Equal(m.proposes(), txs) {
			t.Errorf("%s: it rings: %v, and proposes %v", when, got, m.proposes())
		}
	}
	m.commit()
	step("at first", false)
	m.submit("a", "b")
	step("with two", true, "a", "b")
	m.commit("a")
	step("with one left", true, "b")
	m.commit("b")
	step("with none left", false)
	m.submit("c")
	step("with another", true, "c")
	m.app.refuses.Store(true)
	m.commit()
	step("after it has expired", false)
	if err := m.theirs.CheckTx(sentinel, nil, mempool.TxInfo{}); err != nil {
		t.Fatal(err)
	}
	step("after a client has sent the bell", false)
}

// TestSentinelIsAddedOnce checks for a second copy, which would stall each block for a second.
func TestSentinelIsAddedOnce(t *testing.T) {
	m := newMember(t, nil)
	for round := range 3000 {
		tx := strconv.Itoa(round)
		if _, err := m.pool.enter(t.Context(), []byte(tx), ""); err != nil {
			t.Fatal(err)
		}
		var wakers sync.WaitGroup
		for range 4 {
			wakers.Go(m.pool.wake)
		}
		wakers.Wait()
		again, _ := m.pool.CheckTx(t.Context(), &abci.RequestCheckTx{Tx: sentinel})
		if n := m.theirs.Size(); n != 1 || again.IsOK() {
			t.Fatalf("round %d: %d sentinels, and another gets the code %d", round, n, again.Code)
		}
		m.commit(tx)
	}
}

// TestTransactionByRPC checks that a transaction accepted by CometBFT's mempool is proposed once
// and then leaves both pools.
func TestTransactionByRPC(t *testing.T) {
	m := newMember(t, nil)
	code := func(tx string) (code uint32) {
		err := m.theirs.CheckTx([]byte(tx), func(r *abci.ResponseCheckTx) { code = r.Code },
			mempool.TxInfo{})
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	if first, again := code("a"), code("a"); first != 0 || again != 0 || !m.signalled() {
		t.Fatal("it is not taken")
	}
	m.holds("a")
	m.commit("a")
	if code("a") != codeRefused || m.theirs.Size() != 0 {
		t.Error("it is taken after its block")
	}
	m.holds()
}

// TestLimitsOfThePool tests each limit at n and n+1.
func TestLimitsOfThePool(t *testing.T) {
	m := newMember(t, func(c *cfg.MempoolConfig) { c.Size, c.MaxTxsBytes, c.MaxTxBytes = 3, 100, 50 })
	submit := func(first byte, size int) error {
		_, err := m.pool.enter(t.Context(), append(make([]byte, size-1), first), "peer")
		return err
	}
	full := func(err error) bool { return errors.As(err, &mempool.ErrMempoolIsFull{}) }
	if err := submit(0, 51); !errors.As(err, &mempool.ErrTxTooLarge{}) {
		t.Error("a transaction that is too large:", err)
	}
	if err := errors.Join(submit(1, 50), submit(2, 49)); err != nil {
		t.Fatal(err)
	}
	if err := submit(1, 50); !errors.Is(err, mempool.ErrTxInCache) {
		t.Error("the same again:", err)
	}
	if !full(submit(3, 2)) || submit(3, 1) != nil {
		t.Error("the limit is not 100 bytes")
	}
	m.pool.toRetry = retryQueue{}
	m.commit(m.proposes()[0])
	if submit(4, 1) != nil || !full(submit(5, 1)) {
		t.Error("the limit is not three transactions")
	}
	if n, size := len(m.pool.order), m.pool.bytes; n != 3 || size != 51 {
		t.Errorf("it has %d transactions, %d bytes", n, size)
	}
}

func TestClientsLeaveAQuarterToPeers(t *testing.T) {
	for name, sizes := range map[string][]int{"count": {1, 1, 1, 1, 1, 1}, "bytes": {74, 1}} {
		m := newMember(t, func(c *cfg.MempoolConfig) { c.Size, c.MaxTxsBytes = 8, 100 })
		for i, size := range sizes {
			m.submit(string(append(make([]byte, size-1), byte(i))))
		}
		if _, err := m.pool.Submit(t.Context(), []byte("x")); !errors.As(err,
			&mempool.ErrMempoolIsFull{}) {
			t.Errorf("%s: from a client: %v", name, err)
		}
		if _, err := m.pool.enter(t.Context(), []byte("x"), "peer"); err != nil {
			t.Errorf("%s: from a peer: %v", name, err)
		}
	}
}

func TestOffersThatWouldNotFitAreNotRequested(t *testing.T) {
	m, l := newMember(t, func(c *cfg.MempoolConfig) { c.MaxTxsBytes = 12 }), &link{}
	m.submit("four")
	for i := range byte(3) {
		m.pool.handleID(l, kindHave, id{i})
	}
	if len(l.missing) != 2 {
		t.Errorf("%d offers are requested", len(l.missing))
	}
}

func TestProposerAwaitsASmallTransactionAfterAMixedBlock(t *testing.T) {
	m := newMember(t, nil)
	m.submit("bulk1", "bulk2", "bulk3", "a")
	if m.commit("bulk1"); m.pool.Awaited() != nil {
		t.Error("it waits after a block without small transactions")
	}
	m.commit("bulk2", "a")
	awaited := m.pool.Awaited()
	for _, next := range []string{"bulk4", "b"} {
		m.submit(next)
		select {
		case <-awaited:
			if next != "b" || m.pool.Awaited() != nil {
				t.Errorf("the wait ends with %s, or begins again", next)
			}
			return
		default:
		}
	}
	t.Error("a small transaction does not end the wait")
}

// TestRetryQueueLimits tests each limit at n and n+1.
func TestRetryQueueLimits(t *testing.T) {
	for size, want := range map[int]int{1: maxRetryCount, maxRetryBytes / 8: 8} {
		var r retryQueue
		one := retryEntry{&entry{raw: make([]byte, size)}, retries}
		for range want + 1 {
			r.add(one)
		}
		if len(r.list) != want {
			t.Errorf("%d of %d bytes are kept", len(r.list), size)
		}
	}
}

// executing is an application that records a block's transactions and rejects them.
type executing struct {
	abci.BaseApplication
	txs [][]byte
}

func (a *executing) FinalizeBlock(_ context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	a.txs = r.Txs
	return &abci.ResponseFinalizeBlock{TxResults: []*abci.ExecTxResult{{Code: 3}, {Code: 3}}}, nil
}

// TestBlockGetsTheSlicesOfThePool also checks that a transaction rejected in a block can be
// submitted again.
func TestBlockGetsTheSlicesOfThePool(t *testing.T) {
	m, app, raw := newMember(t, nil), &executing{}, []byte("a")
	m.pool.Application = app
	if _, err := m.pool.Submit(t.Context(), raw); err != nil {
		t.Fatal(err)
	}
	m.commit("b", "a")
	if string(app.txs[0]) != "b" || &app.txs[1][0] != &raw[0] {
		t.Errorf("the application got %q", app.txs)
	}
	m.holds()
	m.submit("a")
	m.holds("a")
}
