package light

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/internal/proxytest"
)

// fooled returns a function that starts a light node whose only node answers all requests for a
// proof with one file.
func (w *world) fooled(t *testing.T) func(file []byte, err error) *httpBackend {
	return func(file []byte, err error) *httpBackend {
		if err != nil {
			t.Fatal(err)
		}
		pass := proxytest.New(t, w.url)
		liar := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
			if r.URL.Path == api.PathProve || r.URL.Path == api.PathConsistency {
				_, _ = rw.Write(file)
			} else {
				pass.ServeHTTP(rw, r)
			}
		}))
		t.Cleanup(liar.Close)
		n := w.light(t, w.root, liar.URL)
		n.reach(t, w)
		return n.newHTTPBackend(n.sessions)
	}
}

func TestProofFromAForkIsRefused(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.run(t, "CREATE STREAM a (n int)", "INSERT INTO a VALUES (1)")
	full, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	fooled, height := w.fooled(t), w.height(t)
	fork := func(h *comet.SignedHeader) {
		h.Header.Proposer[0] ^= 1
		w.sign(h)
	}
	file, fetchErr := full.ProveRanges(ctx, fmt.Sprint("SELECT n FROM a AS OF HEIGHT ", height))
	e, err := verify.Decode(file)
	if err != nil {
		t.Fatal(fetchErr, err)
	}
	fork(&e.Chain.Final)
	if _, err := fooled(verify.Build(e)).Prove(ctx, e.SQL); err == nil {
		t.Error("accepted an answer from a fork")
	}

	w.run(t, "INSERT INTO a VALUES (2)")
	file, fetchErr = full.Consistency(ctx, "a", height)
	c, err := verify.DecodeConsistency(file)
	if err != nil {
		t.Fatal(fetchErr, err)
	}
	fork(&c.Old.Chain.Final)
	_, err = fooled(verify.BuildConsistency(c)).Consistency(ctx, "a", height)
	if refused, ok := errors.AsType[*api.Error](err); !ok || refused.SQLState != "58000" {
		t.Errorf("consistency with a fork: %v", err)
	}

	// Verification would fail for another reason, so the reason shows which check came first.
	asked := e.SQL
	e.SQL = "SELECT 1"
	d := fooled(verify.Build(e))
	var why error
	ctx = lightclient.OnInvalidResponse(ctx, func(n *lightclient.FaultyNode) { why = n.Why })
	if _, err := d.Prove(ctx, asked); !strings.Contains(fmt.Sprint(why), "different query") {
		t.Errorf("the proof of another query was verified first: %v, %v", why, err)
	}
}

func TestGenuineProofOfAnotherQuestionIsRefused(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.run(t, "CREATE STREAM a (n int)", "CREATE STREAM b (n int)", "CREATE TABLE t (n int)",
		"INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (2)")
	full, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	fooled := w.fooled(t)
	const query = "SELECT n FROM t"
	old, err := full.ProveRanges(ctx, query)
	w.run(t, "INSERT INTO t VALUES (1)")
	if _, err := fooled(old, err).Prove(ctx, query); err == nil {
		t.Error("accepted an outdated proof")
	}
	e, err := verify.Decode(old)
	if err != nil {
		t.Fatal(err)
	}
	e.SQL = fmt.Sprint("SELECT n FROM a AS OF HEIGHT ", e.Height)
	if _, err := fooled(verify.Build(e)).Prove(ctx, e.SQL); err == nil {
		t.Error("accepted the plan of another query")
	}
	other := fooled(full.Consistency(ctx, "b", e.Height))
	if _, err := other.Consistency(ctx, "a", e.Height); err == nil {
		t.Error("accepted another stream")
	}
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	honest := n.newHTTPBackend(n.sessions)
	for _, text := range []string{query, e.SQL} {
		if _, err := honest.Prove(ctx, text); err != nil {
			t.Error(err)
		}
	}
	if _, err := honest.Consistency(ctx, "a", e.Height); err != nil {
		t.Error(err)
	}
}

func TestHalfAResponseDoesNotGetTheNextNodeBanned(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM a (n int)", "CREATE STREAM b (n int)", "INSERT INTO a VALUES (1)",
		"INSERT INTO b VALUES (2)")
	half := lie{answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
		if len(q.Logs) == 2 && len(a.Parts) == 2 {
			a.Parts[1] = ranges.Part{Kind: ranges.Gone}
		}
		return true
	}}
	n := w.light(t, w.root, half.proxy(t, w, new(atomic.Int32)), w.url)
	n.reach(t, w)
	_, err := n.ask(t,
		"SELECT n FROM a WHERE weir_offset > 5 UNION ALL SELECT n FROM b WHERE weir_offset > 5")
	if !n.Nodes.All[1].Present() {
		t.Errorf("the honest node is banned: %v", err)
	}
}
