package webhook_test

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/sinktest"
	"weir/edge/sink/webhook"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

func TestMain(m *testing.M) { sinktest.Main(m, webhook.Open) }

const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"

// request is the decoded body of a request.
type request struct {
	Sink, Relation string
	Height         int64
	Changes        []struct {
		Index, Diff int64
		Row         struct {
			ID int64
			V  string
		}
	}
}

// receiver accepts requests, but occasionally fails to acknowledge one.
type receiver struct {
	t      *testing.T
	dir    string // contains the public key
	r      *rand.Rand
	mu     sync.Mutex
	seen   map[string]string // request bodies by ID
	rows   map[string]int64
	order  []string // positions of the changes, in order of first arrival
	again  int
	failed int
}

func (s *receiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the sender was killed
	}
	s.check(r, body)
	if s.r.IntN(5) == 0 {
		s.failed++
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	s.take(r.Header.Get("Idempotency-Key"), body)
	if s.r.IntN(5) == 0 { // simulate a lost response to an accepted request
		s.failed++
		panic(http.ErrAbortHandler)
	}
}

// check verifies a signature as docs/guides/export.md describes.
func (s *receiver) check(r *http.Request, body []byte) {
	text, err := os.ReadFile(filepath.Join(s.dir, "t.pem"))
	if err != nil {
		s.t.Error(err)
		return
	}
	block, _ := pem.Decode(text)
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		s.t.Error(err)
		return
	}
	h := r.Header
	signed := h.Get("Webhook-Id") + "." + h.Get("Webhook-Timestamp") + "." + string(body)
	sig, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(h.Get("Webhook-Signature"), "v1a,"))
	if err != nil || !ed25519.Verify(key.(ed25519.PublicKey), []byte(signed), sig) {
		s.t.Errorf("the signature does not fit: %v, %v", h, err)
	}
	if r.URL.RequestURI() != "/changes?token=x" || h.Get("Idempotency-Key") != h.Get("Webhook-Id") {
		s.t.Errorf("%s, %v", r.URL, h)
	}
}

func (s *receiver) take(id string, body []byte) {
	if old, ok := s.seen[id]; ok {
		if s.again++; old != string(body) {
			s.t.Errorf("%s came again, and is another request:\n%s\n%s", id, old, body)
		}
		return
	}
	s.seen[id] = string(body)
	var got request
	if err := json.Unmarshal(body, &got); err != nil || len(got.Changes) == 0 {
		s.t.Errorf("%s: %v", body, err)
		return
	}
	if want := fmt.Sprintf("t-%d-%d", got.Height, got.Changes[0].Index); id != want {
		s.t.Errorf("the key is %s, want %s", id, want)
	}
	for _, c := range got.Changes {
		s.order = append(s.order, fmt.Sprintf("%06d %06d", got.Height, max(c.Index, -c.Index)))
		key := fmt.Sprintf("%d=%s", c.Row.ID, c.Row.V)
		if s.rows[key] += c.Diff; s.rows[key] == 0 {
			delete(s.rows, key)
		}
	}
}

// TestKills checks that every change arrives at least once and in order, and that repeated requests
// are identical.
func TestKills(t *testing.T) {
	n, rows := feedtest.New(t, ddl), sinktest.NewRows()
	s := &receiver{
		t: t, dir: t.TempDir(), r: rand.New(rand.NewPCG(5, 6)), seen: map[string]string{},
		rows: map[string]int64{},
	}
	srv := httptest.NewServer(s)
	defer srv.Close()
	sinktest.Kills(t, n, rows, "webhook:"+srv.URL+"/changes?token=x", s.dir, 12)
	if !maps.Equal(s.rows, rows.Count()) {
		t.Errorf("%v\nwant\n%v", s.rows, rows.Count())
	}
	for i := range len(s.order) - 1 {
		if s.order[i] >= s.order[i+1] {
			t.Errorf("%s comes before %s", s.order[i], s.order[i+1])
		}
	}
	if s.failed == 0 || s.again == 0 {
		t.Errorf("%d failures, %d repeated: nothing was tested", s.failed, s.again)
	}
}

// TestFirstAnswerIsLost checks that a sink that stops before its first request is acknowledged
// resends the same rows, even though the table has changed.
func TestFirstAnswerIsLost(t *testing.T) {
	n, dir := feedtest.New(t, ddl), t.TempDir()
	n.Block(t, "", sinktest.Many(2)...)
	ctx, end := context.WithCancel(t.Context())
	var all []string
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		all = append(all, string(body))
		if len(all) == 1 {
			end()
			panic(http.ErrAbortHandler)
		}
	}))
	defer srv.Close()
	if err := run(ctx, t, n, "webhook:"+srv.URL, dir, 2); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	gone := sinktest.Many(1)
	gone[0].Weight = -1
	if err := run(t.Context(), t, n, "webhook:"+srv.URL, dir, n.Block(t, "", gone...)); err != nil {
		t.Fatal(err)
	}
	if len(all) != 3 || all[0] != all[1] || !strings.Contains(all[2], `"diff":-1`) {
		t.Errorf("%q", all)
	}
}

// TestForeign checks that a webhook accepts changes from only one relation.
func TestForeign(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer srv.Close()
	sinktest.Foreign(t, webhook.Open, "webhook:"+srv.URL, t.TempDir())
}

// Private databases have the same names and heights, and so has one in a successor network.
func TestKeysDifferBetweenDatabases(t *testing.T) {
	n, keys := feedtest.New(t, ddl), map[string]bool{}
	feed := changes.Feed{Relation: "t", UpTo: n.Block(t, "", sinktest.Many(1)...)}
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		keys[r.Header.Get("Idempotency-Key")] = true
	}))
	defer hook.Close()
	address, _ := url.Parse(sinktest.Client(t, n).Node())
	send := func(database int, network, dir string) error {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != api.PathStatus {
				httputil.NewSingleHostReverseProxy(address).ServeHTTP(w, r)
				return
			}
			fmt.Fprintf(w, `{"chain_id": "db-%032d", "genesis_hash": "%064[1]d", "network": %q,
				"height": %d}`, database, network, feed.UpTo)
		}))
		defer node.Close()
		c, _ := client.New(node.URL)
		defer c.Close()
		to, err := sinktest.Open(t.Context(), webhook.Open, "webhook:"+hook.URL, dir)
		if err != nil {
			return err
		}
		defer to.Close()
		return sink.Run(t.Context(), c, feed, to, sink.Options{})
	}
	first := t.TempDir()
	err := errors.Join(send(1, "n", first), send(2, "n", t.TempDir()), send(1, "n-2", t.TempDir()))
	if err != nil || len(keys) != 3 {
		t.Errorf("%v, %v", keys, err)
	}
	if err := send(1, "n-2", first); !strings.Contains(fmt.Sprint(err), "a target of their own") {
		t.Errorf("resumed in a successor: %v", err)
	}
}

// TestRequestChanges checks that a request has at most RequestChanges changes, however they were
// chunked.
func TestRequestChanges(t *testing.T) {
	for _, count := range []int{webhook.RequestChanges, webhook.RequestChanges + 1} {
		n := feedtest.New(t, ddl)
		n.ChunkRows = 7
		last := n.Block(t, "", sinktest.Many(count)...)
		var got []int
		srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var one request
			if err := json.NewDecoder(r.Body).Decode(&one); err != nil {
				t.Error(err)
			}
			got = append(got, len(one.Changes))
		}))
		if err := run(t.Context(), t, n, "webhook:"+srv.URL, t.TempDir(), last); err != nil {
			t.Error(err)
		}
		srv.Close()
		want := []int{webhook.RequestChanges}
		if count > want[0] {
			want = append(want, count-want[0])
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%d changes come as %v, want %v", count, got, want)
		}
	}
}

func run(
	ctx context.Context, t *testing.T, n *feedtest.Network, address, dir string, upTo int64,
) error {
	t.Helper()
	to, err := sinktest.Open(t.Context(), webhook.Open, address, dir)
	if err != nil {
		return err
	}
	defer to.Close()
	f := changes.Feed{Relation: "t", UpTo: upTo}
	return sink.Run(ctx, sinktest.Client(t, n), f, to, sink.Options{Retry: true})
}

// TestSize checks that no change is added to a request that has reached RequestBytes.
func TestSize(t *testing.T) {
	for less, want := range map[int]string{0: "[1 1 1]", 200: "[2 1]"} {
		n := feedtest.New(t, ddl)
		n.Block(t, "")
		var all []feedtest.Change
		for id := range int64(3) {
			text := value.NewText(strings.Repeat("x", webhook.RequestBytes-less))
			d := []value.Datum{value.NewInt8(id), text}
			all = append(all, feedtest.Change{Table: "t", Weight: 1, Row: d})
		}
		var got []int
		srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var one request
			if err := json.NewDecoder(r.Body).Decode(&one); err != nil {
				t.Error(err)
			}
			got = append(got, len(one.Changes))
		}))
		last := n.Block(t, "", all...)
		if err := run(t.Context(), t, n, "webhook:"+srv.URL, t.TempDir(), last); err != nil {
			t.Error(err)
		}
		srv.Close()
		if fmt.Sprint(got) != want {
			t.Errorf("%d bytes less: %v, want %s", less, got, want)
		}
	}
}

// TestRefusals checks that a rejected request stops the sink with an error that quotes the
// response.
func TestRefusals(t *testing.T) {
	n := feedtest.New(t, ddl)
	last := n.Block(t, "", sinktest.Many(2)...)
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("a redirect is followed")
	}))
	defer other.Close()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, other.URL, http.StatusTemporaryRedirect)
			return
		}
		http.Error(w, "no \x1b such hook", http.StatusNotFound)
	}))
	defer srv.Close()
	for address, want := range map[string]string{
		"webhook:" + srv.URL: `answered 404 Not Found "no \x1b such hook\n" ` +
			`for request t-2--1`,
		"webhook:" + srv.URL + "/moved": "redirects are not followed",
		"webhook:ftp://x":               "is not a webhook URL",
		"webhook:/x":                    "is not a webhook URL",
	} {
		err := run(t.Context(), t, n, address, t.TempDir(), last)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", address, err, want)
		}
	}
}

// TestPage checks that the verifier in docs/guides/export.md accepts a genuine request and rejects
// an altered one.
func TestPage(t *testing.T) {
	if exec.CommandContext(t.Context(), "python3", "-c", "import cryptography").Run() != nil {
		t.Skip("python3 with the package cryptography is wanted")
	}
	page, err := os.ReadFile("../../../docs/guides/export.md")
	if err != nil {
		t.Fatal(err)
	}
	_, script, _ := strings.Cut(string(page), "```python\n")
	script, _, _ = strings.Cut(script, "```")
	script += `
import sys, json
body = sys.stdin.buffer.read()
headers = json.loads(sys.argv[1])
check(headers, body)
try:
    check(headers, body + b" ")
except Exception:
    print("checked")
`
	dir, n := t.TempDir(), feedtest.New(t, ddl)
	last := n.Block(t, "", sinktest.Many(2)...)
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		headers := map[string]string{}
		for name := range r.Header {
			headers[strings.ToLower(name)] = r.Header.Get(name)
		}
		text, err := json.Marshal(headers)
		if err != nil {
			t.Error(err)
		}
		cmd := exec.CommandContext(t.Context(), "python3", "-c", script, string(text))
		cmd.Dir, cmd.Stdin = dir, r.Body
		err = os.Rename(filepath.Join(dir, "t.pem"), filepath.Join(dir, "bills.pem"))
		if err != nil {
			t.Error(err)
		}
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != "checked\n" {
			t.Errorf("%s, %v", out, err)
		}
	}))
	defer srv.Close()
	if err := run(t.Context(), t, n, "webhook:"+srv.URL, dir, last); err != nil {
		t.Error(err)
	}
}

func TestJSONBNullDiffersFromNULL(t *testing.T) {
	n := feedtest.New(t, "CREATE TABLE t (id bigint PRIMARY KEY, a jsonb, b jsonb)")
	null, _ := value.Settings{}.Parse("null", value.Of(value.JSONB))
	row := []value.Datum{value.NewInt8(1), null, value.NullDatum}
	last := n.Block(t, "", feedtest.Change{Table: "t", Weight: 1, Row: row})
	var got []byte
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		got, _ = io.ReadAll(r.Body)
	}))
	to, err := sinktest.Open(t.Context(), webhook.Open, "webhook:"+srv.URL, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	err = sink.Run(t.Context(), sinktest.Client(t, n), changes.Feed{Relation: "t", UpTo: last}, to,
		sink.Options{JSONBAsText: true})
	srv.Close()
	if err != nil || !strings.Contains(string(got), `{"id":1,"a":"null","b":null}`) {
		t.Errorf("got %s, %v", got, err)
	}
}
