package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app"
	"weir/app/table"
	"weir/internal/longtest"
	"weir/testnet/abcisim"
)

// TestLateConstraints adds constraints to a table with one row more than a statement may read. They
// are validated over several blocks, and removed again if a row violates one.
func TestLateConstraints(t *testing.T) {
	longtest.Require(t, "validates 100,000 rows seven times")
	x := abcisim.NewScript(t, "backfill_rows=25000 checkpoint_blocks=4")
	x.SkipChecks = true
	must := func(text, want string) {
		t.Helper()
		if got := x.Exec(text, true); !strings.Contains(got, want) || want == "" && got != "ok 0\n" {
			t.Fatalf("%s\n%s, want %s", text, got, want)
		}
	}
	must("CREATE TABLE p (id int PRIMARY KEY)", "")
	must("CREATE TABLE t (id int, p int, twice int)", "")
	must("INSERT INTO p SELECT generate_series(0, 9)", "ok 10")
	must(fmt.Sprintf("INSERT INTO t SELECT i, i %% 10, i / 2 FROM generate_series(1, %d) AS i",
		table.StatementRows), "ok")
	must("ALTER TABLE t ADD CONSTRAINT fits CHECK (id > 0)", "") // at the limit: validated at once
	if done, _ := app.Checked(x.Snapshot(), x.RelationID("t")); !done {
		t.Fatal("the rows of a small table are checked later")
	}
	must("ALTER TABLE t DROP CONSTRAINT fits", "")
	must("INSERT INTO t VALUES (0, 0, 0)", "ok 1")

	must("ALTER TABLE t ADD PRIMARY KEY (id); INSERT INTO p VALUES (10)", "54000")
	must("ALTER TABLE t ADD PRIMARY KEY (id), ADD COLUMN more int", "54000")
	must("ALTER TABLE t ADD PRIMARY KEY (id)", "")
	must("INSERT INTO t VALUES (5, 1, 1)", "23505") // already validated
	must("INSERT INTO t VALUES (7, 1, 1) ON CONFLICT DO NOTHING", "55000")
	must("ALTER TABLE t RENAME COLUMN p TO q", "55000")
	awaitValidation(x, "t", "")
	must("INSERT INTO t VALUES (90000, 1, 1)", "23505")
	must("INSERT INTO t VALUES (90000, 1, 1) ON CONFLICT DO NOTHING", "ok 0")

	for _, c := range []struct{ add, fault string }{
		{"ADD UNIQUE (twice)", "23505"},
		{"ADD CHECK (id < 100000)", "23514"},
		{"ADD CHECK (id::text = current_user)", "23514"},
		{"ADD FOREIGN KEY (p) REFERENCES p", ""},
		{"ADD FOREIGN KEY (twice) REFERENCES p", "23503"},
		{"ALTER COLUMN p SET NOT NULL", ""},
	} {
		before := constraints(x, "t")
		must("ALTER TABLE t "+c.add, "")
		awaitValidation(x, "t", c.fault)
		if after := constraints(x, "t"); (before == after) != (c.fault != "") {
			t.Errorf("%s: %q, and then %s", c.add, c.fault, after)
		}
	}
	must("DELETE FROM p WHERE id = 3", "23503")
	must("INSERT INTO t VALUES (-1, 77, 1)", "23503")
	must("INSERT INTO t VALUES (-1, 1, 1)", "ok 1")
}

// constraints returns the constraints of a table.
func constraints(x *abcisim.Script, table string) string {
	def := x.Snapshot().Catalog.Lookup(table)
	out := fmt.Sprint(len(def.Uniques), len(def.References), len(def.Checks))
	for _, c := range def.Columns {
		out += fmt.Sprint(" ", c.NotNull)
	}
	return out
}

// awaitValidation produces blocks until a table's rows are validated, and compares the violation
// with want. A node crashes along the way.
func awaitValidation(x *abcisim.Script, table, want string) {
	x.T().Helper()
	for blocks := 0; ; blocks++ {
		done, fault := app.Checked(x.Snapshot(), x.RelationID(table))
		if !done {
			if blocks == 1 && want == "23514" {
				x.Restart()
			}
			x.Block(nil)
			continue
		}
		got := ""
		if fault != nil {
			got = fault.SQLState
		}
		if got != want || want == "" && blocks < 1 || blocks > 5 {
			x.T().Fatalf("after %d blocks: %v, want %q", blocks, fault, want)
		}
		return
	}
}
