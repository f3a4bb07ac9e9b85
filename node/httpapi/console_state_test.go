package httpapi_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/internal/browser"
	"weir/node/nodetest"
)

// TestStateOnDisk watches a view whose operator state outgrows state_mib. The state is pinned until
// a checkpoint, then evicted and read back.
func TestStateOnDisk(t *testing.T) {
	const checkpoint = 30
	n := nodetest.StartSmall(t, 1, func(g *auth.Genesis) {
		g.Parameters.CheckpointBlocks = checkpoint
	})
	b := browser.Open(t, n.URL())
	conn, err := pgx.Connect(t.Context(), n.DSN("weir")+"?default_query_exec_mode=simple_protocol")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(t.Context()))
	run := func(format string, args ...any) {
		t.Helper()
		if _, err := conn.Exec(t.Context(), fmt.Sprintf(format, args...)); err != nil {
			t.Fatalf("%s: %v", format, err)
		}
	}
	run("CREATE STREAM orders (id bigint, note text)")
	run("CREATE STREAM paid (id bigint)")
	run("CREATE MATERIALIZED VIEW settled WITH (state_entries = 28000) AS " +
		"SELECT id, note FROM orders JOIN paid USING (id)")
	for i := range 3 {
		run("INSERT INTO orders SELECT g + %d, repeat(md5(g::text), 3) FROM generate_series(1, 8000) g",
			8000*i)
	}
	b.Ask("Page.navigate", map[string]any{"url": n.URL() + "/#/network"}, nil)
	b.Shows("all in memory", "more than the 1.0 MB that state_mib allows",
		"cannot be evicted before the next checkpoint", "settled: 80 % or more of the entries")

	open(b, "data/settled")
	b.Shows("keeps 24,000 entries")
	for range 2 * checkpoint {
		run("INSERT INTO paid VALUES (0)")
	}
	run("INSERT INTO paid SELECT 2000 * g FROM generate_series(1, 10) g")
	// without reloading the page
	b.Shows("keeps 24,070 entries", "joins rows", "% of it on disk only", "reads so far")
	if b.Run(`[...document.querySelectorAll(".circuit g")].every((g) => {
		const all = g.getBBox(), box = g.querySelector("rect").getBBox();
		return all.width <= box.width && all.height <= box.height; })`) != true {
		t.Error("a text of the circuit leaves its box")
	}
	open(b, "network")
	b.Shows("on disk only", "of the 1.0 MB that state_mib allows", "times since the start")
	for _, fault := range b.Faults() {
		t.Error(fault)
	}
}
