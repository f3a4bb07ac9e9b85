package consensus

import (
	"context"
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/internal/longtest"
)

// restoredApp is a chainApp that starts with an existing state.
type restoredApp struct {
	chainApp
	height int64
}

func (a *restoredApp) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	return &abci.ResponseInfo{LastBlockHeight: a.height, LastBlockAppHash: a.hash[:]}, nil
}

// signedTwice returns evidence that the validator of a home signed two blocks at one height.
func signedTwice(t *testing.T, n *Node, home string, height int64) types.Evidence {
	t.Helper()
	key := privval.LoadFilePVEmptyState(filepath.Join(home, "config", "priv_validator_key.json"), "")
	lb, err := n.LightBlock(height)
	if err != nil {
		t.Fatal(err)
	}
	index, v := lb.ValidatorSet.GetByAddress(key.GetAddress())
	var votes [2]*types.Vote
	for i := range votes {
		hash := sha256.Sum256([]byte{byte(i)})
		vote := &types.Vote{
			Type: cmtproto.PrecommitType, Height: height, Timestamp: lb.Time, ValidatorAddress: v.Address,
			ValidatorIndex: index, BlockID: types.BlockID{
				Hash: hash[:], PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash[:]},
			},
		}
		vote.Signature, err = key.Key.PrivKey.Sign(types.VoteSignBytes(lb.ChainID, vote.ToProto()))
		if err != nil {
			t.Fatal(err)
		}
		votes[i] = vote
	}
	ev, err := types.NewDuplicateVoteEvidence(votes[0], votes[1], lb.Time, lb.ValidatorSet)
	if err != nil {
		t.Fatal(err)
	}
	return ev
}

// restored copies the state of one home to another without any earlier blocks, as weir restore
// does.
func restored(t *testing.T, from, to string, app *chainApp) *restoredApp {
	t.Helper()
	s, err := OpenStores(from)
	if err != nil {
		t.Fatal(err)
	}
	height, err := s.StateHeight()
	if err != nil {
		t.Fatal(err)
	}
	hash, _, err := s.Agreed(height)
	if err == nil {
		err = s.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	state, err := ExportState(from, height)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"blockstore.db", "state.db", "trust.db", "evidence.db", "cs.wal"} {
		if err := os.RemoveAll(filepath.Join(to, "data", name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := ImportState(to, "data", state, height, hash); err != nil {
		t.Fatal(err)
	}
	a := &restoredApp{height: height}
	a.hash = [32]byte(hash)
	return a
}

// TestOldEvidence restores a validator from a snapshot and checks that it accepts a block with
// evidence from long before its first stored block.
func TestOldEvidence(t *testing.T) {
	longtest.Require(t, "waits until evidence has expired")
	const nodes, old, last = 4, 3, 8
	homes, err := InitNetwork(memoryDir(t), nodes, freePorts(t, nodes), []byte(`{"a":1}`), "old")
	if err != nil {
		t.Fatal(err)
	}
	apps := []*chainApp{{}, {}, {}, {}}
	running := startAll(t, homes, apps)
	if _, _, err := running[0].SubmitTx(t.Context(), []byte("one")); err != nil {
		t.Fatal(err)
	}
	waitHeight(t, running[3], last)
	time.Sleep(3100 * time.Millisecond) // see TestProductionRestarts
	if _, err := stopAll(running); err != nil {
		t.Fatal(err)
	}
	late := restored(t, homes[0].Dir, homes[3].Dir, apps[0])
	running = startAll(t, homes[:3], []*chainApp{{}, {}, {}})
	n, err := Start(t.Context(), Config{Home: homes[3].Dir, App: late})
	if err != nil {
		t.Fatal(err)
	}
	running = append(running, n)
	defer func() { _, _ = stopAll(running) }()
	waitHeight(t, n, late.height+2)
	if err := running[0].node.EvidencePool().AddEvidence(
		signedTwice(t, running[0], homes[2].Dir, old)); err != nil {
		t.Fatal(err)
	}
	height := late.height
	for end := time.Now().Add(2 * time.Minute); ; height++ {
		waitHeight(t, running[0], height+1)
		b, err := running[0].Block(height + 1)
		if err != nil || time.Now().After(end) {
			t.Fatalf("no block has the evidence: %v", err)
		}
		if len(b.Evidence.Evidence) > 0 {
			break
		}
	}
	waitHeight(t, running[0], height+4)
	waitHeight(t, n, height+4)
	if err := n.Err(); err != nil {
		t.Error(err)
	}
	if lb, err := n.LightBlock(1); err != nil || lb.ValidateBasic("old") != nil {
		t.Errorf("header 1: %v", err)
	}
	if from, _ := n.trust.Hashes(); from != 0 && from != 1 {
		t.Errorf("it knows the hashes of headers from %d on", from)
	}
}

func TestRestoredNodeFetchesEarlierChangesOfValidators(t *testing.T) {
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	port := freePorts(t, 2)
	founder, err := InitHome(InitOptions{Home: t.TempDir(), ChainID: "t", Port: port})
	check(err)
	startFounder := func() *Node {
		n, err := Start(t.Context(), Config{Home: founder.Dir, App: &movingApp{key: founder.PubKey}})
		check(err)
		return n
	}
	first := startFounder()
	for i := range byte(10) {
		_, _, err := first.SubmitTx(t.Context(), []byte{i})
		check(err)
		waitHeight(t, first, int64(i)+2)
	}
	check(first.Stop())
	genesis, err := os.ReadFile(founder.config.GenesisFile())
	check(err)
	home, err := InitHome(InitOptions{
		Home: t.TempDir(), Genesis: genesis, Port: port + PortStep, Peers: []string{founder.Peer},
	})
	check(err)
	app := restored(t, founder.Dir, home.Dir, nil)
	defer startFounder().Stop()
	late, err := Start(t.Context(), Config{Home: home.Dir, App: app})
	check(err)
	defer late.Stop()
	waitHeight(t, late, app.height+2)
	all, err := late.Transitions(1, app.height+2)
	check(err)
	if len(all) != 2 || all[0].First.Height != 5 || all[1].First.Height != 9 {
		t.Errorf("the changes are %v", all)
	}
}
