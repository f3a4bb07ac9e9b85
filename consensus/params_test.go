package consensus

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	cmtstate "github.com/cometbft/cometbft/proto/tendermint/state"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"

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
