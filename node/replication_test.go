package node_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestPostgresJS follows a table and a view with the npm package postgres, which Node.js must be
// able to find through NODE_PATH.
func TestPostgresJS(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	js, err := exec.LookPath("node")
	if err != nil {
		t.Skip("node is not installed: ", err)
	}
	if exec.CommandContext(t.Context(), js, "-e", "require.resolve('postgres')").Run() != nil {
		t.Skip("node does not find the package postgres: npm install postgres, and set NODE_PATH")
	}
	n := newNetwork(t)
	c := n.connect(t)
	run(t, c, "CREATE TABLE", "CREATE TABLE stock (item text PRIMARY KEY, pieces int, heavy boolean)")
	run(t, c, "CREATE TABLE", "CREATE TABLE other (n int PRIMARY KEY)")
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE MATERIALIZED VIEW total AS SELECT heavy, sum(pieces) AS n FROM stock GROUP BY heavy")
	run(t, c, "CREATE PUBLICATION", "CREATE PUBLICATION shop FOR TABLE stock, total")
	cmd := exec.CommandContext(t.Context(), js, "testdata/replication/postgres.js", n.url(), "shop")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(30*time.Second, func() { _ = cmd.Process.Kill() })
	defer late.Stop()
	lines := bufio.NewScanner(out)
	next := func(want ...string) {
		t.Helper()
		var got []string
		for range want {
			if !lines.Scan() {
				t.Fatalf("it has ended after %s", got)
			}
			got = append(got, lines.Text())
		}
		if !slices.Equal(got, want) {
			t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	next(`{"command":"subscribed"}`)
	const stock, total = `"relation":"public.stock","row":`, `"relation":"public.total","row":`
	run(t, c, "INSERT 0 1", "INSERT INTO stock VALUES ('nail', 500, true)")
	next(`{"command":"insert",`+stock+`{"item":"nail","pieces":500,"heavy":true}}`,
		`{"command":"insert",`+total+`{"heavy":true,"n":"500"}}`)
	run(t, c, "INSERT 0 1", "INSERT INTO other VALUES (1)")
	run(t, c, "UPDATE 1", "UPDATE stock SET pieces = 7")
	const noOld = `,"key":false,"old":null}`
	next(`{"command":"update",`+stock+`{"item":"nail","pieces":7,"heavy":true}`+noOld,
		`{"command":"update",`+total+`{"heavy":true,"n":"7"}`+noOld)
	run(t, c, "DELETE 1", "DELETE FROM stock")
	next(`{"command":"delete",`+stock+`{"item":"nail","pieces":null,"heavy":null},"key":true}`,
		`{"command":"delete",`+total+`{"heavy":true,"n":null},"key":true}`)
	if err := in.Close(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// TestRecvlogical streams a slot to a file with pg_recvlogical, and checks that it resumes where it
// stopped.
func TestRecvlogical(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	program, err := exec.LookPath("pg_recvlogical")
	if err != nil {
		t.Skip("pg_recvlogical is not installed: ", err)
	}
	n := newNetwork(t)
	c := n.connect(t)
	run(t, c, "CREATE TABLE", "CREATE TABLE stock (item text PRIMARY KEY)")
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE MATERIALIZED VIEW v AS SELECT 'old' || right(item, 1) AS item FROM stock")
	run(t, c, "CREATE PUBLICATION", "CREATE PUBLICATION everything FOR ALL TABLES")
	run(t, c, "CREATE PUBLICATION", "CREATE PUBLICATION views FOR TABLE v")
	file := filepath.Join(t.TempDir(), "changes")
	receive := func(args ...string) {
		t.Helper()
		args = append([]string{"-d", n.url(), "--slot", "s", "-w"}, args...)
		if out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	receive("--create-slot", "-P", "pgoutput")
	catchUp := func() {
		t.Helper()
		var end string
		if err := c.QueryRow(t.Context(), "SELECT pg_current_wal_lsn()").Scan(&end); err != nil {
			t.Fatal(err)
		}
		receive("--start", "-f", file, "--no-loop", "--endpos", end, "-o", "proto_version=1", "-o",
			"publication_names=everything,views")
	}
	for i := range 4 {
		run(t, c, "INSERT 0 1", "INSERT INTO stock VALUES ($1)", fmt.Sprint("item", i))
		if i%2 == 1 {
			catchUp()
		}
	}
	// When a view's query is replaced, the slot sends the difference.
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT 'piece' || right(item, 1) AS item FROM stock")
	for n := 0; n < 4; {
		err := c.QueryRow(t.Context(), "SELECT count(*) FROM v WHERE item LIKE 'piece%'").Scan(&n)
		if err != nil {
			t.Fatal(err)
		}
	}
	catchUp()
	receive("--drop-slot")
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 4 {
		for item, want := range map[string]int{"item": 1, "old": 2, "piece": 1} {
			if n := strings.Count(string(got), fmt.Sprint(item, i)); n != want {
				t.Errorf("%s%d is there %d times", item, i, n)
			}
		}
	}
	if n := strings.Count(string(got), "\nT\x00\x00\x00\x01\x00"); n != 0 {
		t.Errorf("there are %d TRUNCATEs", n)
	}
}
