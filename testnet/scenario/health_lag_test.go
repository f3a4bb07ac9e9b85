package scenario

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/testnet"
)

// The health tests check what a network of four nodes reports while some of them are down. The
// nodes are processes of the test binary, which are killed and paused like those of weir testnet.

const count = "SELECT count(*) FROM t"

// session is a connection that records the SQLSTATEs of its warnings.
type session struct {
	*pgconn.PgConn
	warnings []string
}

// connect waits until a node accepts a session with the given startup options.
func connect(t *testing.T, n *testnet.Network, i int, options string) *session {
	t.Helper()
	conf, err := pgconn.ParseConfig(
		fmt.Sprintf("postgres://weir@127.0.0.1:%d/weir", n.Nodes[i].Ports.PG))
	must(t, err)
	s := &session{}
	conf.RuntimeParams["options"] = options
	conf.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		s.warnings = append(s.warnings, n.Code)
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if s.PgConn, err = pgconn.ConnectConfig(t.Context(), conf); err == nil {
			t.Cleanup(func() { _ = s.Close(context.Background()) })
			return s
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// run executes statements, and returns their values, warnings and error as text.
func (s *session) run(t *testing.T, sql string) string {
	t.Helper()
	s.warnings = nil
	results, err := s.Exec(t.Context(), sql).ReadAll()
	var words []string
	for _, r := range results {
		for _, row := range r.Rows {
			words = append(words, string(row[0]))
		}
	}
	words = append(words, s.warnings...)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		words = append(words, e.Code)
	} else {
		must(t, err)
	}
	return strings.Join(words, " ")
}

func (s *session) want(t *testing.T, sql, want string) {
	t.Helper()
	if got := s.run(t, sql); got != want {
		t.Fatalf("%s: got %q, want %q", sql, got, want)
	}
}

// postQuery returns the status, the warning header and the body of the response.
func postQuery(t *testing.T, node *testnet.Node, params, sql string) string {
	t.Helper()
	res, err := http.Post(node.HTTP()+api.PathQuery+params, "application/json",
		strings.NewReader(fmt.Sprintf(`{"sql": %q}`, sql)))
	must(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	must(t, err)
	return fmt.Sprintf("%d %s", res.StatusCode, body)
}

func startFour(t *testing.T, firstPort int) *testnet.Network {
	t.Helper()
	ports, err := testnet.FreePortsFrom(firstPort, 4)
	must(t, err)
	n, err := testnet.Create(testnet.Options{
		Dir: filepath.Join(t.TempDir(), "net"), ChainID: "test", Nodes: 4, Ports: ports,
	})
	must(t, err)
	t.Cleanup(func() { must(t, n.Down()) })
	for i := range n.Nodes {
		must(t, n.Start(i, true))
	}
	return n
}

// Regression test: a node that had restarted or was partitioned answered from stale state.
func TestLaggingNodeDoesNotAnswerSilently(t *testing.T) {
	if testing.Short() {
		t.Skip("runs four validators for a minute")
	}
	t.Parallel() // the test mostly waits
	n := startFour(t, testPorts+200)
	writer, strict := connect(t, n, 0, ""), connect(t, n, 3, "-c weir.linearizable=on")
	writer.want(t, "CREATE TABLE t (id int)", "")
	for i := 1; i <= 20; i++ {
		must(t, n.Pause(3))
		writer.want(t, "INSERT INTO t VALUES (1)", "")
		must(t, n.Resume(3))
		strict.want(t, count, fmt.Sprint(i))
	}

	// A node of an idle network has no lag, even if max_lag is below the block interval.
	idle := connect(t, n, 1, "-c weir.max_lag=1ms")
	time.Sleep(1500 * time.Millisecond)
	until(t, time.Minute, func() string { return strings.TrimPrefix(idle.run(t, count), "20") })

	must(t, n.Kill(3))
	for range 20 {
		writer.want(t, "INSERT INTO t VALUES (1)", "")
	}
	must(t, n.Start(3, true))
	got := connect(t, n, 3, "").run(t, "BEGIN ISOLATION LEVEL SERIALIZABLE; "+count+"; COMMIT")
	if got != "40" && got != "57P03" {
		t.Errorf("just after a restart: %q", got)
	}
	cut := connect(t, n, 3, "")
	cut.want(t, "BEGIN ISOLATION LEVEL SERIALIZABLE; SET LOCAL weir.linearizable = on; "+count, "40")
	cut.want(t, "COMMIT", "")
	testCutOff(t, n, cut)
}

// testStaleClient reads and proves the 40 rows at a node that is cut off.
func testStaleClient(t *testing.T, node string) {
	c, err := client.New(node)
	must(t, err)
	defer c.Close()
	if _, err := c.ProveRanges(t.Context(), count); !strings.Contains(fmt.Sprint(err), "behind") {
		t.Errorf("by default: %v", err)
	}
	ctx := api.AllowStale(t.Context())
	res, err := c.Query(ctx, count)
	must(t, err)
	file, err := c.ProveRanges(ctx, count)
	must(t, err)
	v, err := verdict.Inspect(file, verify.Options{})
	must(t, err)
	if *res.Rows[0][0] != "40" || v.Answer.Height != res.Height-1 {
		t.Errorf("%s rows at height %d, proven at %d", *res.Rows[0][0], res.Height, v.Answer.Height)
	}
}

// testCutOff removes all peers of the last node, whose table has 40 rows.
func testCutOff(t *testing.T, n *testnet.Network, cut *session) {
	feed := connect(t, n, 3, "")
	feed.want(t, "DECLARE c CURSOR WITH HOLD FOR SUBSCRIBE t WITH (SNAPSHOT = false)", "")
	for i := range 3 {
		must(t, n.Pause(i))
	}
	feed.want(t, "FETCH 1 FROM c", "57P03") // it waits for a change until the node lags
	testStaleClient(t, n.Nodes[3].HTTP())
	cut.want(t, "SET weir.linearizable = on; SET statement_timeout = '300ms'", "")
	cut.want(t, count, "57014")
	cut.want(t, "RESET statement_timeout", "")
	cut.want(t, count, "57P03")
	cut.want(t, "RESET weir.linearizable", "")
	cut.want(t, "SELECT count(*) FROM weir_validators", "4")
	cut.want(t, "SET weir.max_lag = '1h'; "+count, "40")
	cut.want(t, "SET weir.max_lag = '2s'; "+count, "57P03")
	cut.want(t, "SET weir.max_lag = '2s'", "")
	cut.want(t, "SHOW weir.max_lag", "2s")
	for params, want := range map[string]string{
		"": "503 ", "?max_lag=0": "200 ", "?max_lag=2s": "503 ", "?max_lag=soon": "422 ",
	} {
		if got := postQuery(t, n.Nodes[3], params, count); !strings.HasPrefix(got, want) {
			t.Errorf("over HTTP with %q: %s", params, got)
		}
	}

	// The node's last block is recent, but after a restart it cannot know what it has missed.
	must(t, n.Restart(3, true))
	connect(t, n, 3, "-c weir.max_lag=0").want(t, count, "40")
	connect(t, n, 3, "-c weir.max_lag=1h").want(t, count, "57P03")
	for i := range 3 {
		must(t, n.Resume(i))
	}
	until(t, time.Minute, func() string {
		got := postQuery(t, n.Nodes[3], "?linearizable=true", count)
		if strings.HasPrefix(got, "200 ") && strings.Contains(got, `"linearizable":true`) {
			return ""
		}
		return got
	})
}
