package light

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/internal/proxytest"
	"weir/node/httpapi"
	"weir/stream/value"
)

// testWrites checks that every write that a light node acknowledges is committed, whatever the
// first node claims.
func testWrites(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE written (id bigint PRIMARY KEY)")
	for name, lie := range map[string]http.HandlerFunc{
		"43 a receipt for nothing": func(rw http.ResponseWriter, _ *http.Request) {
			_, _ = rw.Write([]byte(`{"hash":"00","height":3,"code":0}`))
		},
		"45 silence after taking it": func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body) // otherwise the server does not notice the end of the request
			<-r.Context().Done()
		},
		"a refusal of what is good": func(rw http.ResponseWriter, _ *http.Request) {
			rw.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = rw.Write([]byte(`{"hash":"00","code":9,"sqlstate":"42501","message":"no"}`))
		},
	} {
		t.Run(name, func(t *testing.T) {
			pass := proxytest.New(t, w.url)
			bad := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if r.URL.Path == api.PathTx {
					lie(rw, r)
					return
				}
				pass.ServeHTTP(rw, r)
			}))
			t.Cleanup(bad.Close)
			n := w.light(t, w.root, bad.URL, w.url)
			at := n.newHTTPBackend(n.sessions)
			srv := httptest.NewServer(httpapi.New(at, httpapi.Options{}))
			t.Cleanup(srv.Close)
			c, err := client.New(srv.URL)
			if err != nil {
				t.Fatal(err)
			}
			signer, err := c.NewSigner(t.Context(), &client.Key{Private: w.gateway}, "weir")
			if err != nil {
				t.Fatal(err)
			}
			signer.SetPatience(time.Minute)
			n.reach(t, w)
			r, err := signer.Exec(t.Context(), "INSERT INTO written SELECT count(*) FROM written")
			if err != nil || r.Height == 0 {
				t.Fatal(r, err)
			}
		})
	}
	if got := w.honest(t, "SELECT count(*) FROM written"); got != "3 ; " {
		t.Errorf("%s rows, want 3", got)
	}
}

// testLane checks the defence against a node that reports an outdated lane position, which would
// make a writer repeat rows.
func testLane(t *testing.T, w *world) {
	w.run(t, "CREATE STREAM laned (k bigint)")
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	id := api.LaneID{Role: "weir", Writer: auth.GatewayPrefix + "node0", Relation: "laned"}
	writer, err := c.NewWriter(t.Context(), client.WriterConfig{
		Key: &client.Key{Private: w.gateway}, Role: id.Role, Writer: id.Writer, Relation: id.Relation,
	})
	if err != nil {
		t.Fatal(err)
	}
	var heights [2]int64
	for i := range heights {
		col := value.FromDatums(value.Of(value.Int8), value.NewInt8(int64(i)))
		if err := errors.Join(writer.Write([]*value.Vec{col}), writer.Flush()); err != nil {
			t.Fatal(err)
		}
		heights[i] = w.height(t)
	}
	var told atomic.Int32
	older := lie{answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
		if len(q.Trees) != 1 || q.Trees[0].Unit.Kind() != units.KindLanes {
			return false
		}
		*a = *w.prove(&ranges.Request{Height: heights[0], Trees: q.Trees})
		return true
	}}
	bad := older.proxy(t, w, &told)
	for _, urls := range [][]string{{bad}, {bad, w.url}} {
		n := w.light(t, w.root, urls...)
		n.reach(t, w)
		at := n.newHTTPBackend(n.sessions)
		lane, err := at.Lane(t.Context(), id)
		if alone := len(urls) == 1; alone != (err != nil) || !alone && lane.LastSeq != 2 {
			t.Errorf("%d nodes: %+v, %v", len(urls), lane, err)
		}
	}
	if told.Load() == 0 {
		t.Error("the lie was not told")
	}
}

func TestOneOfTwoNodesCannotReportACommittedWriteAsRejected(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY)")
	pass := proxytest.New(t, w.url)
	liar := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path != api.PathTx {
			pass.ServeHTTP(rw, r)
			return
		}
		pass.ServeHTTP(httptest.NewRecorder(), r)
		_, _ = rw.Write([]byte(`{"hash":"00","code":9,"sqlstate":"42501","message":"no"}`))
	}))
	t.Cleanup(liar.Close)
	down := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(down.Close)
	n := w.light(t, w.root, liar.URL, down.URL)
	srv := httptest.NewServer(httpapi.New(n.newHTTPBackend(n.sessions), httpapi.Options{}))
	t.Cleanup(srv.Close)
	n.reach(t, w)
	c, err := client.New(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := c.NewSigner(t.Context(), &client.Key{Private: w.gateway}, "weir")
	if err != nil {
		t.Fatal(err)
	}
	signer.SetPatience(2 * time.Second)
	_, err = signer.Exec(t.Context(), "INSERT INTO t VALUES (1)")
	if !errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("got %v, want an unknown outcome", err)
	}
}
