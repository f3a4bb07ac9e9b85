package edge

import (
	"context"
	"encoding/json"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/client"
	"weir/cmd/internal/cli"
	"weir/edge/gateway"
	"weir/edge/source"
	"weir/edge/source/postgres"
	"weir/node/nodetest"
	server "weir/stream/streamtest/postgres"
)

// TestCompareAndCleanup follows the steps of a user who moves a database: run, compare and cleanup.
func TestCompareAndCleanup(t *testing.T) {
	pg := server.StartServer(t, "wal_level=logical", "fsync=off")
	exec := func(sql string) {
		if _, err := pg.Connect(t, "postgres").Exec(t.Context(), sql).ReadAll(); err != nil {
			t.Fatal(err)
		}
	}
	exec("CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'a')")
	d := &fixture{t: t, home: t.TempDir(), sources: map[string]source.Open{"postgres": postgres.Open}}
	key, err := client.GenerateKey("weir")
	if err == nil {
		err = client.HomeKeys(d.home).Save(key)
	}
	if err != nil {
		t.Fatal(err)
	}
	d.node = nodetest.Start(t, nodetest.Signs(key.Private)).URL()
	address := "postgres://weir@/postgres?host=" + url.QueryEscape(pg.Dir)

	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { d.run(ctx, nil, "run", address, "--to", "*", "--create") })
	for {
		out, status := d.run(t.Context(), nil, "compare", address)
		if status == cli.Done && strings.Contains(out, "equal") {
			break
		}
		if time.Sleep(50 * time.Millisecond); ctx.Err() != nil {
			t.Fatal(out)
		}
	}
	stop()
	running.Wait()

	exec("UPDATE t SET v = 'b'")
	out, status := d.run(t.Context(), nil, "compare", address, "--output", "json")
	var all []gateway.SourceComparison
	if err := json.NewDecoder(strings.NewReader(out)).Decode(&all); err != nil ||
		status != cli.Failed || all[0].Tables[0].Examples[0].Key != "(id)=(1)" {
		t.Errorf("compare exits with %d: %s", status, out)
	}
	out, status = d.run(t.Context(), nil, "cleanup", address)
	if status != cli.Done || strings.Count(out, "postgres: removed ") != 3 {
		t.Errorf("cleanup exits with %d: %s", status, out)
	}
}
