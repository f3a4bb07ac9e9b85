package consensus

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"

	cmtstate "github.com/cometbft/cometbft/proto/tendermint/state"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/client/api"
)

func TestIncompleteConsensusParametersDoNotPanic(t *testing.T) {
	first := newFirstBlock(t)
	must := func(b []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	for name, remove := range map[string]func(*cmtproto.ConsensusParams){
		"nothing":   func(*cmtproto.ConsensusParams) {},
		"block":     func(p *cmtproto.ConsensusParams) { p.Block = nil },
		"evidence":  func(p *cmtproto.ConsensusParams) { p.Evidence = nil },
		"validator": func(p *cmtproto.ConsensusParams) { p.Validator = nil },
		"version":   func(p *cmtproto.ConsensusParams) { p.Version = nil },
	} {
		var state cmtstate.State
		if err := state.Unmarshal(first.state); err != nil {
			t.Fatal(err)
		}
		remove(&state.ConsensusParams)
		_, err := decodeHeight([3][]byte{must(state.Marshal()), first.commit})
		if errors.Is(err, errDamaged) == (name == "nothing") {
			t.Errorf("a backup without %s: %v", name, err)
		}

		body := must(json.Marshal(api.Header{Parameters: must(state.ConsensusParams.Marshal())}))
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(body)
		}))
		_, err = (&apiServer{url: server.URL, http: server.Client()}).params(t.Context(), 1)
		if server.Close(); (err == nil) != (name == "nothing") {
			t.Errorf("a server's answer without %s: %v", name, err)
		}
	}
}

// votedApp has a state in which the maximum age of evidence was changed, but reports no change.
type votedApp struct {
	chainApp
	age time.Duration
}

func (a *votedApp) ConsensusParams() *cmtproto.ConsensusParams {
	return &cmtproto.ConsensusParams{
		Evidence: &cmtproto.EvidenceParams{MaxAgeNumBlocks: 7, MaxAgeDuration: a.age, MaxBytes: 9},
	}
}

func TestMissedChangeOfEvidenceParametersIsCorrected(t *testing.T) {
	home := t.TempDir()
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePort(t)}); err != nil {
		t.Fatal(err)
	}
	for _, age := range []time.Duration{time.Hour, time.Minute} { // the second start replays blocks
		n, err := Start(t.Context(), Config{Home: home, App: &votedApp{age: age}})
		if err != nil {
			t.Fatal(err)
		}
		last := n.node.BlockStore().Height()
		if _, _, err := n.SubmitTx(t.Context(), []byte(age.String())); err != nil {
			t.Fatal(err)
		}
		waitHeight(t, n, last+2)
		st, err := n.states.Load()
		want := types.EvidenceParams{MaxAgeNumBlocks: 7, MaxAgeDuration: age, MaxBytes: 9}
		if err = errors.Join(err, n.Stop()); err != nil || st.ConsensusParams.Evidence != want {
			t.Fatalf("got %v, want %v: %v", st.ConsensusParams.Evidence, want, err)
		}
	}
}

func TestServerCannotTightenTheParametersOfAJoiningNode(t *testing.T) {
	genesis := *genesisParams(2)
	forged, h := genesis, &types.Header{}
	forged.Evidence = types.EvidenceParams{MaxAgeNumBlocks: 1, MaxAgeDuration: 1}
	forged.Validator.PubKeyTypes = []string{types.ABCIPubKeyTypeSecp256k1}
	forged.ABCI.VoteExtensionsEnableHeight, forged.Version.App, h.Version.App = 1, 9, 2
	if !bytes.Equal(forged.Hash(), genesis.Hash()) {
		t.Fatal("headers cover these parameters")
	}
	if got := provisionalParams(genesis, forged, h); !reflect.DeepEqual(got, genesis) {
		t.Errorf("got %v, want %v", got, genesis)
	}
}
