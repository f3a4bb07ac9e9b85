package consensus

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/types"
	"github.com/prometheus/client_golang/prometheus"
)

// misbehaviourApp records the misbehaviour reported in blocks.
type misbehaviourApp struct {
	chainApp
	mu     sync.Mutex
	guilty map[string]abci.MisbehaviorType
}

func (j *misbehaviourApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	j.mu.Lock()
	for _, m := range r.Misbehavior {
		j.guilty[string(m.Validator.Address)] = m.Type
	}
	j.mu.Unlock()
	return j.chainApp.FinalizeBlock(ctx, r)
}

func (j *misbehaviourApp) count() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.guilty)
}

// forged returns a header with a false app hash, signed by the validators of homes.
func forged(t *testing.T, n *Node, height int64, homes []Home) *types.LightBlock {
	t.Helper()
	own, err := n.LightBlock(height)
	if err != nil {
		t.Fatal(err)
	}
	h := *own.Header
	h.AppHash = bytes.Repeat([]byte{7}, 32)
	c := &types.Commit{Height: height, BlockID: types.BlockID{
		Hash: h.Hash(), PartSetHeader: types.PartSetHeader{Total: 1, Hash: h.Hash()},
	}}
	for range own.ValidatorSet.Validators {
		c.Signatures = append(c.Signatures, types.NewCommitSigAbsent())
	}
	for _, home := range homes {
		key := privval.LoadFilePVEmptyState(
			filepath.Join(home.Dir, "config", "priv_validator_key.json"), "")
		i, _ := own.ValidatorSet.GetByAddress(key.GetAddress())
		c.Signatures[i] = types.CommitSig{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: key.GetAddress(), Timestamp: h.Time,
		}
		c.Signatures[i].Signature, err = key.Key.PrivKey.Sign(c.VoteSignBytes(h.ChainID, i))
		if err != nil {
			t.Fatal(err)
		}
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: &h, Commit: c}, ValidatorSet: own.ValidatorSet,
	}
}

// TestAccuse reports a header forged by three of four validators, and checks that a block includes
// evidence against each of them.
func TestAccuse(t *testing.T) {
	const nodes, height = 4, 4
	homes, err := InitNetwork(memoryDir(t), nodes, freePorts(t, nodes), []byte(`{"a":1}`), "accused")
	if err != nil {
		t.Fatal(err)
	}
	var running []*Node
	var metrics *prometheus.Registry // of the last node
	apps := make([]*misbehaviourApp, nodes)
	for i, h := range homes {
		apps[i] = &misbehaviourApp{guilty: map[string]abci.MisbehaviorType{}}
		metrics = prometheus.NewRegistry()
		n, err := Start(t.Context(), Config{Home: h.Dir, App: apps[i], Metrics: metrics})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Stop()
		running = append(running, n)
	}
	n := running[0]
	waitHeight(t, n, height+1)
	if own, err := n.LightBlock(height); err != nil {
		t.Fatal(err)
	} else if _, err := n.Accuse(own); !errors.Is(err, ErrNoAttack) {
		t.Errorf("the network's own header: %v", err)
	}
	if _, err := n.Accuse(forged(t, n, height, homes[:2])); err == nil {
		t.Error("a header that two of four have signed is evidence")
	}
	guilty, err := n.Accuse(forged(t, n, height, homes[:3]))
	if err != nil || len(guilty) != 3 {
		t.Fatalf("%d are guilty, %v", len(guilty), err)
	}
	for end := time.Now().Add(2 * time.Minute); apps[3].count() < 3; {
		time.Sleep(50 * time.Millisecond)
		if time.Now().After(end) {
			t.Fatalf("blocks have evidence against %d validators", apps[3].count())
		}
	}
	all, err := metrics.Gather() // sorted by name
	if err != nil {
		t.Fatal(err)
	}
	if last := all[len(all)-1]; len(last.Metric) != 3 ||
		!strings.Contains(last.String(), "light_client_attack") {
		t.Errorf("the metric of misbehaviour is %v", last)
	}
	for _, address := range guilty {
		if apps[3].guilty[string(address)] != abci.MisbehaviorType_LIGHT_CLIENT_ATTACK {
			t.Errorf("no evidence against %X", address)
		}
	}
}
