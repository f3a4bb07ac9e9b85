package consensus

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtcrypto "github.com/cometbft/cometbft/proto/tendermint/crypto"
	"github.com/cometbft/cometbft/types"
)

// movingApp changes its validator's power at two heights and needs only the last blocks.
type movingApp struct {
	chainApp
	key    []byte
	height int64
	times  []time.Time // of the blocks from height 1 on
	keep   int64
	node   atomic.Pointer[Node]
	pause  chan func() // run before the next block is executed
}

// betweenBlocks runs f while the node neither stores nor prunes a block.
func (a *movingApp) betweenBlocks(t *testing.T, f func()) {
	t.Helper()
	paused, resume := make(chan struct{}), make(chan struct{})
	a.pause <- func() { close(paused); <-resume }
	var submitting sync.WaitGroup
	defer submitting.Wait()
	defer close(resume)
	submitting.Go(func() {
		if _, _, err := a.node.Load().SubmitTx(t.Context(), []byte("next")); err != nil {
			t.Error(err)
		}
	})
	<-paused
	f()
}

func (a *movingApp) FinalizeBlock(c context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	select {
	case wait := <-a.pause:
		wait()
	default:
	}
	a.height, a.times = r.Height, append(a.times, r.Time)
	res, err := a.chainApp.FinalizeBlock(c, r)
	if r.Height == 3 || r.Height == 7 {
		res.ValidatorUpdates = []abci.ValidatorUpdate{{
			PubKey: cmtcrypto.PublicKey{Sum: &cmtcrypto.PublicKey_Ed25519{Ed25519: a.key}},
			Power:  genesisPower + r.Height,
		}}
	}
	return res, err
}

func (a *movingApp) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	n := a.node.Load()
	if n == nil || a.height <= a.keep {
		return &abci.ResponseCommit{}, nil
	}
	low, err := n.Retain(a.height - a.keep)
	return &abci.ResponseCommit{RetainHeight: low}, err
}

// shortEvidence makes evidence of a home's network expire after a few blocks.
func shortEvidence(t *testing.T, home string, blocks int64, age time.Duration) {
	t.Helper()
	path := filepath.Join(home, "config", "genesis.json")
	doc, err := types.GenesisDocFromFile(path)
	if err != nil {
		t.Fatal(err)
	}
	doc.ConsensusParams.Evidence.MaxAgeNumBlocks = blocks
	doc.ConsensusParams.Evidence.MaxAgeDuration = age
	if err := doc.SaveAs(path); err != nil {
		t.Fatal(err)
	}
}

// TestRetain runs a validator that gives up old blocks. What evidence may name stays, and the
// changes of the validator set stay known after their blocks are gone, also over a restart.
func TestRetain(t *testing.T) {
	home := t.TempDir()
	h, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePort(t)})
	if err != nil {
		t.Fatal(err)
	}
	const evidenceBlocks, evidenceAge = 12, 300 * time.Millisecond
	shortEvidence(t, home, evidenceBlocks, evidenceAge)
	app := &movingApp{key: h.PubKey, keep: 5, pause: make(chan func(), 1)}
	n, err := Start(t.Context(), Config{Home: home, App: app})
	if err != nil {
		t.Fatal(err)
	}
	app.node.Store(n)
	var height int64
	for end := time.Now().Add(2 * time.Minute); n.node.BlockStore().LoadBlockMeta(15) != nil ||
		height < 20; {
		if time.Now().After(end) {
			t.Fatal("no header is pruned")
		}
		height++
		if _, _, err := n.SubmitTx(t.Context(), []byte{byte(height), byte(height >> 8)}); err != nil {
			t.Fatal(err)
		}
		waitHeight(t, n, height)
	}
	app.betweenBlocks(t, func() {
		checkWindow(t, n, app.times, evidenceBlocks, evidenceAge)
		checkTransitions(t, n)
	})
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(home, "data", "trust.db")); err != nil {
		t.Fatal(err)
	}
	s, err := OpenStores(home)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if all, err := s.trust.List(1, s.Height()); err != nil || len(all) != 2 {
		t.Errorf("after a restart: %d transitions, %v", len(all), err)
	}
	time.Sleep(evidenceAge)
	before := s.Base()
	if _, err := s.Prune(s.Height()); err != nil || s.Compact() != nil || s.Base() < before {
		t.Errorf("pruned from %d to %d, %v", before, s.Base(), err)
	}
}

// checkWindow makes sure that blocks go with what the application needs, and that headers, commits
// and validators stay as long as evidence may name them, and no longer.
func checkWindow(
	t *testing.T, n *Node, times []time.Time, evidenceBlocks int64, evidenceAge time.Duration,
) {
	t.Helper()
	b := n.node.BlockStore()
	if blocks := b.Height() - b.Base(); blocks > 8 {
		t.Errorf("%d blocks are left, the application needs 5", blocks)
	}
	low := b.Base()
	for b.LoadBlockMeta(low-1) != nil {
		low--
	}
	if headers := b.Height() - low; headers < evidenceBlocks {
		t.Errorf("%d headers are left, evidence may name %d", headers, evidenceBlocks)
	}
	if age := times[len(times)-1].Sub(times[low-2]); age <= evidenceAge {
		t.Errorf("a header of %v ago is gone, evidence may name %v", age, evidenceAge)
	}
	for h := low; h <= b.Height(); h++ {
		lb, err := n.LightBlock(h)
		if err != nil || lb.ValidateBasic("t") != nil {
			t.Errorf("height %d: %v, %v", h, err, lb.ValidateBasic("t"))
		}
	}
	if _, err := n.states.LoadValidators(low - 1); err == nil {
		t.Errorf("the validators of height %d are still there", low-1)
	}
	hash, err := n.trust.Hash(3)
	if from, _ := n.trust.Hashes(); err != nil || from != 1 || hash == [32]byte{} {
		t.Errorf("the hash of header 3: %x, %v; from %d on", hash, err, from)
	}
}

func checkTransitions(t *testing.T, n *Node) {
	t.Helper()
	height := n.node.BlockStore().Height()
	all, err := n.Transitions(1, height)
	if err != nil || len(all) != 2 {
		t.Fatalf("%d transitions, %v", len(all), err)
	}
	for i, want := range []int64{5, 9} { // the set of H + 2
		before, first := all[i].Before, all[i].First
		if first.Height != want || before.Height != want-1 ||
			before.ValidateBasic("t") != nil || first.ValidateBasic("t") != nil ||
			!bytes.Equal(before.NextValidatorsHash, first.ValidatorSet.Hash()) {
			t.Errorf("transition %d: %+v", i, all[i])
		}
		if n.node.BlockStore().LoadBlockMeta(want) != nil {
			t.Errorf("block %d is still there", want)
		}
	}
	if all, err := n.Transitions(5, height); err != nil || len(all) != 1 {
		t.Errorf("from 5 on: %d transitions, %v", len(all), err)
	}
}
