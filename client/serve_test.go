package client_test

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/internal/proxytest"
	"weir/node/nodetest"
)

// readingsRelation is the stream of the tests.
func readingsRelation() api.Relation {
	return api.Relation{
		ID: 1024, Name: "readings", Kind: "stream", Version: 1,
		Columns: []api.RelationColumn{
			{Name: "id", Type: "bigint", NotNull: true},
			{Name: "name", Type: "text"},
			{Name: "at", Type: "timestamp without time zone"},
			{Name: "price", Type: "numeric(10,2)"},
		},
	}
}

// network is a node with the stream readings, and a key that signs for the role weir.
type network struct {
	*nodetest.Network
	key    *client.Key
	direct *client.Client // it bypasses all proxies
}

// readingsLane is the lane that the tests write.
var readingsLane = api.LaneID{Role: "weir", Writer: "p0", Relation: "readings"}

func newNetwork(t *testing.T) *network {
	t.Helper()
	key, err := client.GenerateKey("p0")
	if err != nil {
		t.Fatal(err)
	}
	n := &network{Network: nodetest.Start(t, nodetest.Signs(key.Private)), key: key}
	n.direct = dial(t, n.URL())
	_, err = n.signer(t, n.direct).Exec(t.Context(),
		"CREATE STREAM readings (id bigint NOT NULL, name text, at timestamp, price numeric(10,2))")
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *network) signer(t *testing.T, c *client.Client) *client.Signer {
	t.Helper()
	s, err := c.NewSigner(t.Context(), n.key, readingsLane.Role)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (n *network) writerConfig() client.WriterConfig {
	l := readingsLane
	return client.WriterConfig{Key: n.key, Role: l.Role, Writer: l.Writer, Relation: l.Relation}
}

func (n *network) lane(t *testing.T) *api.Lane {
	t.Helper()
	lane, err := n.direct.Lane(t.Context(), readingsLane)
	if err != nil {
		t.Fatal(err)
	}
	return lane
}

// intercept starts a proxy to a node. It passes each transaction to answer, and forwards it unless
// that returns a rejection.
func intercept(t *testing.T, node string, answer func(*tx.Tx) *api.Receipt) string {
	proxy := proxytest.New(t, node)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == api.PathTx {
			raw, err := io.ReadAll(r.Body)
			if err != nil {
				return // the client has disconnected
			}
			r.Body = io.NopCloser(bytes.NewReader(raw))
			sent, err := tx.Decode(bytes.Clone(raw), tx.DefaultLimits())
			if err != nil {
				t.Error(err)
			} else if rejection := answer(sent); rejection != nil {
				w.WriteHeader(http.StatusUnprocessableEntity)
				_ = json.NewEncoder(w).Encode(rejection)
				return
			}
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// serve starts a proxy to a node. Of 300 submissions, about trouble are lost on their way, as many
// lose their response, and as many find the node busy.
func serve(t *testing.T, node string, trouble int, seed uint64) string {
	t.Helper()
	inner := proxytest.New(t, node)
	var mu sync.Mutex
	rnd := rand.New(rand.NewPCG(seed, 1))
	draw := func() int {
		mu.Lock()
		defer mu.Unlock()
		return rnd.IntN(300)
	}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != api.PathTx {
			inner.ServeHTTP(w, r)
			return
		}
		switch d := draw(); {
		case d < trouble:
			panic(http.ErrAbortHandler) // lost before it arrived
		case d < 2*trouble:
			inner.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler) // decided, and the answer is lost
		case d < 3*trouble:
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			inner.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

func dial(t *testing.T, urls ...string) *client.Client {
	t.Helper()
	c, err := client.New(urls...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}
