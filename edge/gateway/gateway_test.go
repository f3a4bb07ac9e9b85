package gateway_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/edge/gateway"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/source"
	"weir/node/nodetest"
)

// testNetwork is a network with a key that may write as any producer.
type testNetwork struct {
	*nodetest.Network
	conn *pgx.Conn
	key  *client.Key
}

func newTestNetwork(t testing.TB, sql ...string) *testNetwork {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator")
	}
	key, err := client.GenerateKey("weir")
	if err != nil {
		t.Fatal(err)
	}
	w := connectTo(t, nodetest.Start(t, nodetest.Signs(key.Private)), key)
	for _, s := range sql {
		if _, err := w.conn.Exec(t.Context(), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
	return w
}

func connectTo(t testing.TB, n *nodetest.Network, key *client.Key) *testNetwork {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return &testNetwork{Network: n, conn: conn, key: key}
}

// config returns a gateway configuration for the network, from settings in the syntax of edge.toml.
func (w *testNetwork) config(
	t testing.TB, home, text string, kinds map[string]source.Open,
) gateway.Config {
	t.Helper()
	cfg := configOf(t, home, strings.ReplaceAll(text, "NODE", w.URL()), kinds)
	cfg.LoadKey = func(string) (*client.Key, error) { return w.key, nil }
	return cfg
}

func configOf(
	t testing.TB, home, text string, kinds map[string]source.Open,
) gateway.Config {
	t.Helper()
	s, err := settings.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return gateway.Config{
		Settings: s, Home: home, Sources: kinds, Log: t.Logf, LoadKey: client.HomeKeys(home).Load,
		Connect: func(n settings.Network) (*client.Client, error) { return client.New(n.Nodes...) },
	}
}

func (w *testNetwork) int(t *testing.T, sql string) (n int) {
	t.Helper()
	if err := w.conn.QueryRow(t.Context(), sql).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// TestSourceToSink ingests rows from a source and exports them to a sink.
func TestSourceToSink(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	home := t.TempDir()
	cfg := w.config(t, home, `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "numbers"
from = "stdin:"
to = ["plant.got"]
[[sink]]
name = "out"
from = "plant.got"
to = "files:`+filepath.Join(home, "out")+`?format=csv&every=1s"
`, map[string]source.Open{"stdin": source.FromReader(strings.NewReader("1\n2\n3\n"))})
	cfg.Sinks = map[string]sink.Open{"files": files.Open}
	g, err := gateway.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()
	for ctx.Err() == nil && g.Status().Sinks[0].Changes < 3 {
		time.Sleep(20 * time.Millisecond)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	written, err := filepath.Glob(filepath.Join(home, "out", "*.csv"))
	if err != nil || len(written) == 0 || g.Status().Sinks[0].Changes != 3 {
		t.Errorf("%v, %v, %+v", written, err, g.Status().Sinks)
	}
}

// TestPipe ingests a pipe into a relation, and checks that invalid records become dead letters.
func TestPipe(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint, received timestamptz)")
	home := t.TempDir()
	g, err := gateway.New(w.config(t, home, `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "numbers"
from = "stdin:"
match = '^(?P<n>\d+)$'
bad = "aside"
to = ["plant.got"]
`, map[string]source.Open{"stdin": source.FromReader(strings.NewReader("1\n2\nthree\n4"))}))
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); !strings.Contains(fmt.Sprint(err), "numbers.ndjson") {
		t.Fatal(err)
	}
	if n := w.int(t, "SELECT sum(n)::bigint FROM got WHERE received IS NOT NULL"); n != 7 {
		t.Errorf("the sum is %d", n)
	}
	f := g.Status().Sources[0].Flows[0]
	if f.Rows != 3 || f.Aside != 1 || f.Backlog != 0 {
		t.Errorf("%+v", f)
	}
}

// TestMinSpoolSize checks that the spool limit must leave space for every source.
func TestMinSpoolSize(t *testing.T) {
	const text = `spool = {max = "%dKiB"}
[[source]]
name = "a"
from = "stdin:"
to = ["r"]
`
	kinds := map[string]source.Open{"stdin": source.FromReader(nil)}
	for size, ok := range map[int]bool{511: false, 512: true} {
		_, err := gateway.New(configOf(t, t.TempDir(), fmt.Sprintf(text, size), kinds))
		if (err == nil) != ok {
			t.Errorf("%d KiB: %v", size, err)
		}
	}
}
