package light

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
)

func (w *world) asNetwork(t *testing.T, name, url string) Network {
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	nodes, err := lightclient.Dial([]string{url}, client.New, dir, log)
	if err != nil {
		t.Fatal(err)
	}
	return Network{name, lightclient.Options{Root: w.root, Nodes: nodes, Dir: dir, Log: log}}
}

// serveFederation returns a function that runs a query and prints its rows or its error.
func serveFederation(t *testing.T, networks ...Network) func(string) string {
	return serve(t, Options{Networks: networks})
}

// serve is serveFederation for any light node.
func serve(t *testing.T, o Options) func(string) string {
	pg, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	o.PG, o.Log, o.MaxLag = pg, slog.New(slog.DiscardHandler), time.Hour
	done := make(chan error)
	go func() { done <- Run(t.Context(), o) }()
	c, err := pgx.Connect(t.Context(), "postgres://weir@"+pg.Addr().String()+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Close(context.Background())
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return func(sql string) string {
		results, err := c.PgConn().Exec(t.Context(), sql).ReadAll()
		if err != nil {
			return err.Error()
		}
		return fmt.Sprintf("%s", results[0].Rows)
	}
}

func TestOneQueryOverSeveralNetworks(t *testing.T) {
	north, south := newWorld(t), newWorld(t)
	south.run(t, "CREATE TYPE size AS ENUM ('s', 'l')", "CREATE SCHEMA shop",
		"CREATE TABLE shop.items (k text PRIMARY KEY, size size)",
		"INSERT INTO shop.items VALUES ('a', 'l')")
	for w, rows := range map[*world]string{north: "('a'), ('a'), ('b')", south: "('a'), (NULL)"} {
		w.run(t, "CREATE STREAM s (k text)", "CREATE VIEW top AS SELECT k FROM s ORDER BY k LIMIT 2",
			"CREATE MATERIALIZED VIEW totals AS SELECT k, count(*) AS n FROM s GROUP BY k",
			"INSERT INTO s VALUES "+rows)
	}
	var lying atomic.Bool // south's node answers with the rows and proofs of north
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		to, _ := url.Parse(south.url)
		if lying.Load() && r.URL.Path == api.PathRanges {
			to, _ = url.Parse(north.url)
		}
		(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }}).ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	query := serveFederation(t, north.asNetwork(t, "north", north.url),
		south.asNetwork(t, "south", proxy.URL))
	for _, c := range [][2]string{
		{"SET weir.linearizable = on", "[]"},
		{"SELECT sum(n) FROM (SELECT * FROM north.totals UNION ALL TABLE south.totals) t", "[[5]]"},
		{"SET weir.linearizable = off", "[]"},
		{`SELECT k, n, size FROM north.totals JOIN "south.shop".items USING (k)`, "[[a 2 l]]"},
		{"SELECT k FROM north.s EXCEPT ALL SELECT k FROM south.s", "[[a] [b]]"},
		{"SELECT count(*) FROM north.s, south.s b", "[[6]]"},
		{"SELECT * FROM north.top", "[[a] [a]]"},
		{"SELECT * FROM north.top WHERE k = 'b'", "[]"},
		{"SELECT n FROM north.totals WHERE k = 'a' AND now() > to_timestamp(n)", "[[2]]"},
		{"SELECT schemaname FROM pg_tables WHERE tablename = 's'", "[[north] [south]]"},
		{"SELECT 1 / (n - 1) FROM south.totals", "network south: division by zero"},
		{"SELECT * FROM totals", "42P01"},
		{"SELECT * FROM north.totals AS OF HEIGHT 3", "does not support heights"},
		{"INSERT INTO north.s VALUES ('c')", "does not support writes"},
		{"EXPLAIN ROW SELECT * FROM north.totals", "does not support lineage"},
	} {
		if got := query(c[0]); !strings.Contains(got, c[1]) {
			t.Errorf("%s: %s, want %s", c[0], got, c[1])
		}
	}
	lying.Store(true)
	if got := query("SELECT * FROM south.weir_keys"); !strings.Contains(got, "ERROR: network south") {
		t.Errorf("with the proofs of another network: %s", got)
	}
	var many []Network
	for i := range MaxNetworks + 1 {
		many = append(many, north.asNetwork(t, fmt.Sprint("n", i), north.url))
	}
	for _, n := range []int{MaxNetworks, MaxNetworks + 1} {
		if _, err := newFederation(many[:n], 0); (err != nil) != (n > MaxNetworks) {
			t.Errorf("%d networks: %v", n, err)
		}
	}
}
