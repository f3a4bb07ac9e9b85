package programs

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// TestDbt builds a project with every kind of model, builds it again after its data and a model
// have changed, rebuilds it from scratch, and generates its documentation.
func TestDbt(t *testing.T) {
	longtest.RequireAll(t, "runs dbt for a minute")
	python := filepath.Join(installed(t, "dbt"), "bin", "python")
	d, dir := startDev(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/dbt")); err != nil {
		t.Fatal(err)
	}
	dbt := startDbt(t, d, python, dir)
	edit := func(name, old, text string) {
		t.Helper()
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil {
			edited := strings.Replace(string(content), old, text, 1)
			err = os.WriteFile(filepath.Join(dir, name), []byte(edited), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(customers, revenue, statuses, logged string) {
		t.Helper()
		d.expect(t, "SELECT name, orders FROM shop.customers ORDER BY 1", customers)
		d.expect(t, "SELECT * FROM shop.revenue ORDER BY 1", revenue)
		d.expect(t, "SELECT * FROM shop.statuses ORDER BY 1", statuses)
		d.expect(t, "SELECT count(*) FROM shop.order_log", logged)
		d.expect(t, "SELECT count(*) FROM pg_indexes WHERE tablename = 'revenue'", "2")
	}

	dbt("build")
	expect("Ada|2\nGrace|1", "1|35\n2|40", "paid|2\nreturned|1", "3")

	edit("seeds/raw_orders.csv", "3,2,", "4,2,2026-03-04,paid,5\n3,2,")
	dbt("build")
	expect("Ada|2\nGrace|2", "1|35\n2|45", "paid|3\nreturned|1", "4")

	edit("models/orders.sql", "where true", "where status <> 'returned'")
	dbt("build")
	expect("Ada|1\nGrace|2", "1|35\n2|45", "paid|3", "4")

	dbt("build --full-refresh")
	expect("Ada|1\nGrace|2", "1|35\n2|45", "paid|3", "3")

	dbt("docs generate")
	catalog, err := os.ReadFile(filepath.Join(dir, "target", "catalog.json"))
	if err != nil || !strings.Contains(string(catalog), `"MATERIALIZED VIEW"`) {
		t.Errorf("the documentation has no materialized view: %v\n%s", err, catalog)
	}

	// Unlike in PostgreSQL, the views stay current between runs.
	d.exec(t, "INSERT INTO shop.raw_orders VALUES (5, 1, '2026-03-05', 'paid', 100)")
	d.expect(t, "SELECT total FROM shop.revenue WHERE customer_id = 1", "135")
	d.expect(t, "SELECT * FROM shop.statuses", "paid|4")
}

// startDbt loads dbt once, and returns a function that runs one of its commands in dir.
func startDbt(t *testing.T, d *dev, python, dir string) func(command string) {
	cmd := exec.CommandContext(t.Context(), python, "commands.py")
	cmd.Dir, cmd.Stderr = dir, t.Output()
	cmd.Env = append(os.Environ(), "PGHOST=127.0.0.1", "PGPORT="+d.port, "DO_NOT_TRACK=1")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	lines := bufio.NewScanner(out)
	return func(command string) {
		t.Helper()
		_, err := fmt.Fprintln(in, command)
		var log []string
		for err == nil && lines.Scan() {
			log = append(log, lines.Text())
			if strings.HasPrefix(lines.Text(), "finished: True") {
				return
			} else if strings.HasPrefix(lines.Text(), "finished:") {
				break
			}
		}
		t.Fatalf("dbt %s: %v\n%s", command, err, strings.Join(log, "\n"))
	}
}
