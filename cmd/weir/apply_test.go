package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/api"
	"weir/node/nodetest"
)

func TestPullPlanAndApply(t *testing.T) {
	n, home := nodetest.Start(t), t.TempDir()
	app, saved := filepath.Join(home, "app"), filepath.Join(home, "plan.json")
	expect := func(status int, want string, args ...string) string {
		t.Helper()
		var b bytes.Buffer
		args = append(args, "--home", home, "--node", n.URL())
		if got := run(t.Context(), args, nil, &b, &b, parts()); got != status ||
			!strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, got, status, want, &b)
		}
		return b.String()
	}
	edit := func(file, old, now string) {
		t.Helper()
		file = filepath.Join(app, "public", file)
		text, err := os.ReadFile(file)
		if err == nil { // as an editor on Windows saves it
			text = []byte(strings.NewReplacer("\ufeff", "", "\r\n", "\r\n", "\n", "\r\n", old, now).
				Replace(string(text)))
			err = os.WriteFile(file, append([]byte("\ufeff"), text...), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	const differs = 3
	expect(0, "", "sql", "-c", `CREATE TABLE t (a int, note text);
		INSERT INTO t VALUES (4, E'\x1b[2J');
		CREATE MATERIALIZED VIEW v AS SELECT note, 2 * a AS eur FROM t; CREATE TABLE "../../x" (a int)`)
	expect(0, "4 files", "pull", app)
	expect(2, "--overwrite", "pull", app)
	expect(0, "no difference", "plan", app)

	edit("v.sql", "2 *", "3 *")
	expect(differs, "3 * a", "plan", app, "--out", saved)
	if text := expect(0, "+4", "preview", app); strings.Contains(text, "\x1b") {
		t.Errorf("a row reaches the terminal as it is: %q", text)
	}
	expect(0, "", "sql", "-c",
		"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT note, a AS eur FROM t")
	expect(1, "network's definitions have changed", "apply", app, "--plan", saved)
	expect(differs, "", "plan", app, "--out", saved)
	edit("v.sql", "3 *", "5 *")
	expect(1, "the folder or what it reads has changed", "apply", app, "--plan", saved)
	expect(differs, "", "plan", app, "--out", saved)
	expect(0, "applied 1 statement", "apply", app, "--plan", saved)
	expect(0, "no difference", "apply", app, "--plan", saved)

	// The column can go only once the view has switched, which takes a second transaction.
	edit("v.sql", "note, ", "")
	edit("t.sql", "note text", "id int")
	expect(1, "would lose the values of public.t.note", "apply", app)
	expect(0, "note", "sql", "-c", "TABLE v")
	expect(0, "applied 3 statements", "apply", app, "--allow-data-loss")
	expect(0, "20", "sql", "-c", "TABLE v")
	expect(0, "4 files", "pull", app, "--overwrite")
	expect(0, `"statements": []`, "plan", app, "--output", "json")
}

func TestInterruptedPlanContinues(t *testing.T) {
	first := api.PlannedStatement{SQL: "ALTER TABLE t ALTER a TYPE bigint", Object: "t"}
	later := api.PlannedStatement{SQL: "ALTER TABLE t ALTER a SET NOT NULL", Object: "t"}
	other := api.PlannedStatement{SQL: "DROP VIEW v", Object: "v"}
	deferred := later
	deferred.Deferred = true
	saved := &api.Plan{Next: "next", Statements: []api.PlannedStatement{first, deferred}}
	for _, c := range []struct {
		left []api.PlannedStatement
		want bool
	}{
		{[]api.PlannedStatement{later}, true},
		{[]api.PlannedStatement{first, deferred}, false},
		{[]api.PlannedStatement{later, other}, false},
	} {
		if got := continues(&api.Plan{From: "changed", Statements: c.left}, saved); got != c.want {
			t.Errorf("%+v: %v", c.left, got)
		}
	}
}
