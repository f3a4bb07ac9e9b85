package light

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/comet"
	"weir/node/authn"
	"weir/node/httpquery"
	"weir/node/nodetest"
	"weir/node/session"
)

// world is a real in-process network of one validator, whose key the tests hold.
type world struct {
	token   string // of the light nodes that start from now on
	url, pg string
	home    string
	root    comet.Root
	key     ed25519.PrivateKey // of the validator
	gateway ed25519.PrivateKey // the node's gateway key, which may sign for the role weir
}

// backfillRows is the number of rows per block with which an index is backfilled.
const backfillRows = 2000

func newWorld(t testing.TB, changes ...func(*auth.Genesis)) *world {
	t.Helper()
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Parameters.BackfillRows = backfillRows
		g.Roles = append(g.Roles, auth.Role{Name: "stranger"})
		for _, change := range changes {
			change(g)
		}
	})
	w := &world{
		gateway: n.Gateway, home: n.Home, url: n.URL(), pg: n.DSN("weir"), root: n.Root(t),
	}
	w.readKey(t)
	return w
}

// stranger returns a token of a role that has only the privileges of PUBLIC.
func (w *world) stranger(t testing.TB) string {
	t.Helper()
	token, _, err := authn.CreateToken(w.home, authn.Token{Role: "stranger"})
	if err != nil {
		t.Fatal(err)
	}
	return token
}

func (w *world) readKey(t testing.TB) {
	t.Helper()
	var file struct {
		Key struct {
			Value []byte `json:"value"`
		} `json:"priv_key"`
	}
	raw, err := os.ReadFile(filepath.Join(w.home, "config", "priv_validator_key.json"))
	if err == nil {
		err = json.Unmarshal(raw, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.key = file.Key.Value
}

// run executes statements on the full node.
func (w *world) run(t testing.TB, texts ...string) {
	t.Helper()
	c, err := pgx.Connect(t.Context(), w.pg)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	for _, text := range texts {
		if _, err := c.Exec(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
}

// height returns the height of the full node's last block.
func (w *world) height(t testing.TB) int64 {
	t.Helper()
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	st, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return st.Height
}

// relation returns the full node's description of a relation.
func (w *world) relation(t testing.TB, name string) *api.Relation {
	t.Helper()
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Relation(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// prove requests ranges from the full node, for a proxy that lies with valid proofs.
func (w *world) prove(q *ranges.Request) *ranges.Answer {
	res, err := http.Post(w.url+api.PathRanges, "", strings.NewReader(string(q.Append(nil))))
	if err != nil {
		panic(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		panic(err)
	}
	a, err := ranges.DecodeAnswer(b)
	if err != nil {
		return &ranges.Answer{}
	}
	return a
}

// lightNode is a light node under test.
type lightNode struct {
	*Light
	sessions *session.Sessions
	dir      string
	ended    chan error
	timeout  time.Duration // query timeout
}

// light starts a light node over the given nodes.
func (w *world) light(t testing.TB, root comet.Root, urls ...string) *lightNode {
	t.Helper()
	n := &lightNode{dir: t.TempDir(), ended: make(chan error, 1), timeout: 2 * time.Minute}
	log := slog.New(slog.DiscardHandler)
	nodes, err := lightclient.Dial(urls, func(urls ...string) (*client.Client, error) {
		c, err := client.New(urls...)
		if err == nil && w.token != "" {
			err = c.Authorize(w.token)
		}
		return c, err
	}, n.dir, log)
	if err != nil {
		t.Fatal(err)
	}
	nodes.Wait = 2 * time.Second // longer than a block
	f, err := lightclient.New(lightclient.Options{Root: root, Nodes: nodes, Dir: n.dir, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	n.Light = New(f, 0)
	n.sessions = &session.Sessions{Node: n.Light, Sender: readOnlySender{}}
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(func() { cancel(); <-n.ended })
	go func() { n.ended <- f.Run(ctx); close(n.ended) }()
	return n
}

// ask runs a query and returns its result as text.
func (n *lightNode) ask(t testing.TB, text string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), n.timeout)
	defer cancel()
	r, err := httpquery.Evaluate(ctx, n.sessions, text)
	if err != nil {
		return "", httpquery.Error(err)
	}
	defer r.Rows.Free()
	return rows(r.Text()), nil
}

func rows(r *api.Result) (out string) {
	for _, row := range r.Rows {
		for _, v := range row {
			if v == nil {
				out += "NULL "
			} else {
				out += *v + " "
			}
		}
		out += "; "
	}
	return out
}

// nodeResult returns the full node's result for a query.
func (w *world) nodeResult(t testing.TB, text string) (string, error) {
	t.Helper()
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Query(t.Context(), text)
	if err != nil {
		return "", err
	}
	return rows(r), nil
}

// honest is like nodeResult, but fails the test on an error.
func (w *world) honest(t testing.TB, text string) string {
	t.Helper()
	out, err := w.nodeResult(t, text)
	if err != nil {
		t.Fatal(text, err)
	}
	return out
}
