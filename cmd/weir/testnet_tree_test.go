package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
	"weir/node/setup"
	"weir/testnet"
	"weir/testnet/tree"
)

// TestTreeEqualsOneNetwork runs the output of weir split over real links, beside the original SQL.
func TestTreeEqualsOneNetwork(t *testing.T) {
	longtest.Require(t, "builds weir and runs four networks")
	program, dir := buildWeir(t), t.TempDir()
	weir := func(args ...string) {
		t.Helper()
		if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile("../../stream/sql/split/testdata/shop.sql")
	check(err)
	app, split, whole := filepath.Join(dir, "app.sql"), filepath.Join(dir, "a"),
		filepath.Join(dir, "b")
	text = append(text, `
		; CREATE MATERIALIZED VIEW days AS SELECT date_trunc('day', ts) AS d, min(amount) FROM sales
		GROUP BY 1 EMIT ON WINDOW CLOSE`...)
	check(os.WriteFile(app, text, 0o600))
	weir("testnet", "tree", app, "--by", "region", "--dir", split, "--base-port", "19200")
	defer weir("testnet", "down", "--dir", split, "--remove")
	weir("testnet", "up", "-n", "1", "--dir", whole, "--base-port", "19250")
	defer weir("testnet", "down", "--dir", whole)
	one, err := testnet.Open(whole)
	check(err)
	weir("sql", "--home", whole, "--node", one.URLs()[0], "--key", setup.OwnerKey,
		"--role", setup.OwnerRole, "-c", string(text))

	networks := tree.Open(split)
	for i, n := range append(networks.Parts, one) {
		check(tree.Exec(t.Context(), n.Nodes[0], setup.OwnerRole, fmt.Sprintf(`
			INSERT INTO sales SELECT i %% 2, (ARRAY['tea', 'jam', NULL])[1 + i %% 3], i %% 7, i * 1.25,
				timestamptz '2026-01-01Z' + i * INTERVAL '7 minutes'
				FROM generate_series(1, 900) i WHERE %d IN (i %% 2, 2);
			INSERT INTO depot.stock (region, state, n) SELECT i %% 2, 'used', i
				FROM generate_series(1, 9) i WHERE %[1]d IN (i %% 2, 2)`, i)))
	}
	rows := func(n *testnet.Network, query string) string {
		res, err := tree.Await(t.Context(), n,
			"SELECT string_agg(q::text, ' ' ORDER BY q::text) FROM ("+query+") q")
		check(err)
		b, _ := json.Marshal(res.Rows)
		return string(b)
	}
	end := time.Now().Add(3 * time.Minute)
	for _, query := range []string{
		"SELECT window_start, product, n, avg FROM hourly WHERE window_start < '2026-01-05Z'",
		"SELECT window_end, sum FROM corrected", "SELECT d, min FROM days", "TABLE best",
		"SELECT state, stddev FROM depot.spread",
	} {
		for want := rows(one, query); rows(networks.Parent, query) != want; {
			if time.Sleep(100 * time.Millisecond); time.Now().After(end) {
				t.Fatalf("%s gives %.500s, not %.500s\n%s", query, rows(networks.Parent, query), want,
					rows(networks.Parent, "TABLE weir_links"))
			}
		}
		if !strings.Contains(rows(one, query), "(") {
			t.Errorf("%s has no rows", query)
		}
	}
}
