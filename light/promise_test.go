package light

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/internal/proxytest"
	"weir/node/authn"
	"weir/stream/catalog"
)

// written is a log that can be read while it is being written.
type written struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (w *written) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.b.Write(b)
}

func (w *written) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.b.String()
}

// serve runs a light node over the given nodes as weir light does, and returns its listen
// addresses.
func (w *world) serve(
	t *testing.T, log io.Writer, token string, more func(*Options), urls ...string,
) (pg, web string) {
	t.Helper()
	o := Options{Version: "test", Log: slog.New(slog.NewTextHandler(log, nil)), Genesis: []byte("{}")}
	nodes, err := lightclient.Dial(urls, func(urls ...string) (*client.Client, error) {
		c, err := client.New(urls...)
		if err == nil && token != "" {
			err = c.Authorize(token)
		}
		return c, err
	}, t.TempDir(), o.Log)
	if err != nil {
		t.Fatal(err)
	}
	o.Follow = lightclient.Options{Root: w.root, Nodes: nodes, Dir: t.TempDir(), Log: o.Log}
	if more != nil {
		more(&o)
	}
	for _, ln := range []*net.Listener{&o.PG, &o.HTTP} {
		if *ln, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, o) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return o.PG.Addr().String(), "http://" + o.HTTP.Addr().String()
}

func psql(t *testing.T, address string, texts ...string) string {
	t.Helper()
	program, err := exec.LookPath("psql")
	if err != nil {
		t.Skip("psql is not installed: ", err)
	}
	host, port, _ := strings.Cut(address, ":")
	args := []string{"-XAtw", "-h", host, "-p", port, "-U", "weir", "weir"}
	for _, text := range texts {
		args = append(args, "-c", text)
	}
	// the output includes any error
	out, _ := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	return string(out)
}

// testPromise checks that psql gets verified rows with three honest nodes and one dishonest one.
// The session and the log must name the dishonest node and the affected relation.
func testPromise(t *testing.T, w *world) {
	var told atomic.Int32
	lie := lie{answer: entry(units.KindRows, "name 110", replaced("name 110", "nAme 110"))}
	bad := lie.proxy(t, w, &told)
	urls := []string{bad, w.url}
	for range 2 {
		srv := httptest.NewServer(proxytest.New(t, w.url))
		t.Cleanup(srv.Close)
		urls = append(urls, srv.URL)
	}
	log := &written{}
	pg, _ := w.serve(t, log, "", nil, urls...)
	const text = "SELECT name FROM usage WHERE id BETWEEN 109 AND 111 ORDER BY id"
	got := psql(t, pg, text, text)
	const rows = "name 109\nname 110\nname 111\n"
	caught := bad + " sent rows of usage that fail verification"
	for _, once := range []string{
		"WARNING:  " + caught, "NOTICE:  height ", ", verified, 2 witnesses",
	} {
		if strings.Count(got, once) != 1 {
			t.Errorf("not %q once, in:\n%s", once, got)
		}
	}
	if strings.Count(got, rows) != 2 || told.Load() == 0 {
		t.Errorf("%d lies, and\n%s", told.Load(), got)
	}
	if !strings.Contains(log.String(), caught) {
		t.Errorf("the log does not name the liar: %s", log)
	}
}

// testConsole checks that a light node serves the console and the endpoints that its pages call.
func testConsole(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE watched (id bigint PRIMARY KEY, name text)",
		"INSERT INTO watched SELECT g, 'a' FROM generate_series(1, 9) g",
		"CREATE STREAM seen (k int)", "INSERT INTO seen VALUES (1)")
	from := w.height(t)
	w.run(t, "UPDATE watched SET name = 'b' WHERE id = 3", "DELETE FROM watched WHERE id = 9",
		"INSERT INTO watched VALUES (10, 'c')", "INSERT INTO seen VALUES (2), (3)",
		"INSERT INTO seen VALUES (4)")
	upto := w.height(t)
	_, web := w.serve(t, io.Discard, "", nil, w.url)
	get := func(from, path string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, from+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Accept", "application/x-ndjson")
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		b, err := io.ReadAll(res.Body)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s %s %v", path, res.Status, b, err)
		}
		return string(b)
	}
	if page := get(web, "/"); !strings.Contains(page, "console/app.js") {
		t.Errorf("no page: %s", page)
	}
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); {
		var s api.Status // this request waits for the first header
		if err := json.Unmarshal([]byte(get(web, api.PathStatus)), &s); err != nil || s.Height >= upto {
			break
		}
	}
	var list [2]api.Relations
	for i, from := range []string{web, w.url} {
		if err := json.Unmarshal([]byte(get(from, api.PathRelations)), &list[i]); err != nil {
			t.Fatal(err)
		}
	}
	if list[0].SaidBy != w.url || len(list[0].Relations) == 0 {
		t.Errorf("%d relations by %q", len(list[0].Relations), list[0].SaidBy)
	}
	for _, one := range list[0].Relations {
		if one.Name == "s" && one.Next != 4 || one.Name == "watched" && one.SQL == "" {
			t.Errorf("%+v", one)
		}
	}
	var n api.Network
	err := json.Unmarshal([]byte(get(web, api.PathNetwork)), &n)
	if err != nil || len(n.Validators) != 1 {
		t.Errorf("%+v %v", n, err)
	}
	// Each row changes once, so the result does not depend on how many blocks the light node takes in
	// one step.
	path := fmt.Sprintf("%s?relation=watched&after=%d&upto=%d", api.PathChanges, from, upto)
	if got, want := changed(t, get(web, path)), changed(t, get(w.url, path)); got != want ||
		strings.Count(got, "\n") != 4 {
		t.Errorf("changes:\n%s\nwant\n%s", got, want)
	}
	path = fmt.Sprintf("%s?relation=seen&after=%d&upto=%d", api.PathChanges, from, upto)
	if got, want := changed(t, get(web, path)), changed(t, get(w.url, path)); got != want ||
		got != "1 2\n1 3\n1 4\n" {
		t.Errorf("rows of a stream:\n%s\nwant\n%s", got, want)
	}
}

// changed formats the changes of a changefeed, one per line.
func changed(t *testing.T, lines string) (out string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		var c api.Changes
		if err := json.Unmarshal([]byte(line), &c); err != nil || c.Error != nil {
			t.Fatal(line, err)
		}
		for _, one := range c.Changes {
			out += fmt.Sprint(one.Diff)
			for _, v := range one.Row {
				out += " " + *v
			}
			out += "\n"
		}
	}
	return out
}

// testToken checks that a relation with restricted access can be read only with an authorised
// token.
func testToken(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE closed (id bigint PRIMARY KEY)", "INSERT INTO closed VALUES (7)",
		"GRANT SELECT ON usage TO stranger")
	token, _, err := authn.CreateToken(w.home, authn.Token{Role: "weir"})
	if err != nil {
		t.Fatal(err)
	}
	single, _, err := authn.CreateToken(w.home, authn.Token{
		Role: "weir", Relations: []string{"closed", "s"},
	})
	if err != nil {
		t.Fatal(err)
	}
	for token, want := range map[string][2]string{
		token: {"1000", "7"}, w.stranger(t): {"1000", "ERROR:  permission denied for closed"},
		single: {"the token does not allow reading usage", "7"},
	} {
		pg, _ := w.serve(t, io.Discard, token, nil, w.url)
		for i, text := range []string{"SELECT count(*) FROM usage", "SELECT id FROM closed"} {
			if got := psql(t, pg, text); !strings.Contains(got, want[i]) {
				t.Errorf("%s: %s, want %s", text, got, want[i])
			}
		}
	}
	checkMarks(t, w, single)
	checkDropped(t, w)
}

// checkDropped checks that a user who may not read a stream cannot read its past after it is
// dropped.
func checkDropped(t *testing.T, w *world) {
	w.run(t, "CREATE STREAM secrets (id bigint)", "INSERT INTO secrets VALUES (7)")
	all := [6]int64{0, math.MaxInt64, 0, math.MaxInt64, math.MinInt64, math.MaxInt64}
	q := ranges.Request{Height: w.height(t), Logs: []ranges.Log{{
		Stream: w.relation(t, "secrets").ID, Kind: byte(catalog.Stream), Bounds: all,
	}}}
	c, err := client.New(w.url)
	if err == nil {
		err = c.Authorize(w.stranger(t))
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, then := range []string{"DROP STREAM secrets", "CREATE STREAM secrets (id bigint)"} {
		_, err = c.Ask(t.Context(), http.MethodPost, api.PathRanges, q.Append(nil))
		if err == nil || !strings.Contains(err.Error(), "permission denied for secrets") {
			t.Errorf("before %s: %v", then, err)
		}
		w.run(t, then)
	}
}

// checkMarks checks that a token for the stream s can read only that stream's watermarks.
func checkMarks(t *testing.T, w *world, token string) {
	c, err := client.New(w.url)
	if err == nil {
		err = c.Authorize(token)
	}
	if err != nil {
		t.Fatal(err)
	}
	id := w.relation(t, "s").ID
	for want, at := range map[string][2]uint32{
		"": {id, id + 1}, "one stream at a time": {0, id + 1},
		"not allow reading usage": {w.relation(t, "usage").ID, 0},
	} {
		if at[1] == 0 {
			at[1] = at[0] + 1
		}
		q := ranges.Request{Height: w.height(t), Trees: []ranges.Tree{{
			Unit: units.System(units.KindProducers),
			Lo:   units.RelationPrefix(at[0]), Hi: units.RelationPrefix(at[1]),
		}}}
		_, err := c.Ask(t.Context(), http.MethodPost, api.PathRanges, q.Append(nil))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("watermarks of %d: %v, want %q", at, err, want)
		}
	}
}
