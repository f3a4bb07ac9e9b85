package consensus

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/client/api"
)

// serveHeaders serves a node's light blocks as the HTTP API does, after tamper has seen them.
func serveHeaders(t *testing.T, n *Node, tamper func(*types.LightBlock)) string {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := api.Header{ChainID: "t", Oldest: 1, Newest: n.node.BlockStore().Height()}
		height, _ := strconv.ParseInt(r.FormValue("height"), 10, 64)
		if stored, err := n.LightBlock(height); err == nil {
			p, _ := stored.ToProto()
			b, _ := types.LightBlockFromProto(p)
			tamper(b)
			p, _ = b.ToProto()
			h.LightBlock, _ = p.Marshal()
			h.Parameters, _ = new(n.node.GenesisDoc().ConsensusParams.ToProto()).Marshal()
		}
		_ = json.NewEncoder(w).Encode(h)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func verifierOf(t *testing.T, n *Node, trusted int64, servers ...string) *headerVerifier {
	conf := &cfg.StateSyncConfig{
		RPCServers: servers, TrustHeight: trusted, TrustPeriod: time.Hour,
		TrustHash: n.node.BlockStore().LoadBlockMeta(trusted).BlockID.Hash.String(),
	}
	anyServer := &tls.Config{InsecureSkipVerify: true}
	source := newHeaderSource(n.node.GenesisDoc(), conf, cmtlog.NewNopLogger(), anyServer, nil)
	r, err := source.newVerifier(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestServerCannotGiveAJoiningNodeAFalseState(t *testing.T) {
	v := newScriptedValidator(t)
	for range 8 {
		v.decide(original, original)
	}
	n, forgedHash := v.follower.Node, bytes.Repeat([]byte{7}, 32)
	honest := serveHeaders(t, n, func(*types.LightBlock) {})
	forge := func(b *types.LightBlock) {
		b.AppHash = forgedHash
		b.Commit.BlockID.Hash = b.Hash()
	}

	t.Run("an unsigned header below the trusted one", func(t *testing.T) {
		var lied atomic.Bool
		liar := serveHeaders(t, n, func(b *types.LightBlock) {
			if b.Height == 4 && !lied.Swap(true) {
				forge(b)
			}
		})
		hash, err := verifierOf(t, n, 8, liar, honest).appHash(t.Context(), 3)
		if err != nil || bytes.Equal(hash, forgedHash) {
			t.Errorf("app hash %X, %v", hash, err)
		}
	})
	t.Run("an invalid commit", func(t *testing.T) {
		liar := serveHeaders(t, n, func(b *types.LightBlock) {
			if b.Height == 3 {
				b.Commit.Round = 9
			}
		})
		c, err := verifierOf(t, n, 8, liar, honest).commit(t.Context(), 3)
		if err != nil || c.Round != 0 {
			t.Errorf("commit %v, %v", c, err)
		}
	})
	t.Run("a signed header that is not in the chain", func(t *testing.T) {
		liar := serveHeaders(t, n, func(b *types.LightBlock) {
			if b.Height == 4 {
				forge(b)
				b.Commit.Signatures[0] = types.MakeVoteNoError(t, v.MockPV, "t", 0, 4, 0,
					cmtproto.PrecommitType, b.Commit.BlockID, b.Time).CommitSig()
				b.Commit.Signatures[1] = types.NewCommitSigAbsent()
			}
		})
		if st, err := verifierOf(t, n, 1, liar, liar).state(t.Context(), 3); err == nil {
			t.Errorf("accepted the app hash %X", st.AppHash)
		}
		if _, err := verifierOf(t, n, 1, honest, honest).state(t.Context(), 3); err != nil {
			t.Error(err)
		}
	})
}
