package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/units"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

func numberedList(n int, format string) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(list, ", ")
}

// TestLongDefinitionIsRefused is a regression test: a plan, definition or function too large for a
// tree leaf halted all validators.
func TestLongDefinitionIsRefused(t *testing.T) {
	for version := protocol.First; version <= protocol.Newest; version++ {
		x := Restarting(t, version)
		x.ExecAndRestart("CREATE TABLE d (id int PRIMARY KEY, body text)", "ok")
		x.ExecAndRestart("CREATE FUNCTION f(t text) RETURNS boolean LANGUAGE sql RETURN t = '"+
			strings.Repeat("x", 60_000)+"'", "ok")
		calls := numberedList(20, "f(body || '%d')")
		for _, text := range []string{
			"CREATE MATERIALIZED VIEW v AS SELECT id, coalesce(" + calls + ") AS c FROM d",
			"CREATE TABLE c (body text PRIMARY KEY CHECK (coalesce(" + calls + ")))",
			"CREATE FUNCTION g(body text) RETURNS boolean LANGUAGE sql RETURN coalesce(" + calls + ")",
		} {
			x.ExecAndRestart(text, "54000")
		}
	}
}

// TestLimitOfLeaves checks the size limit of catalog leaves at n and n+1.
func TestLimitOfLeaves(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.ExecAndRestart("CREATE TABLE d (id int PRIMARY KEY, body text)", "ok")
	x.ExecAndRestart("CREATE FUNCTION f(t text) RETURNS boolean LANGUAGE sql RETURN t = '"+
		strings.Repeat("x", 60_000)+"'", "ok")
	view := func(name string, more int) string {
		return fmt.Sprintf("CREATE MATERIALIZED VIEW %s AS SELECT id, coalesce(%s, body = '%s') AS c "+
			"FROM d", name, numberedList(16, "f(body || '%d')"), strings.Repeat("y", 20_000+more))
	}
	x.ExecAndRestart(view("a", 0), "ok")
	left := ddl.MaxLeafBytes - len(x.nodes[0].app.Snapshot().Catalog.Lookup("a").Plan)
	x.ExecAndRestart(view("b", left), "ok")
	x.ExecAndRestart(view("c", left+1), "has 1000001 bytes, more than 1000000")
}

// TestWidestRelationsOpenAgain is a regression test: a node could not restart after these
// statements.
func TestWidestRelationsOpenAgain(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil) // a script declares no work in the first block
	marks := catalog.MaxWatermarks
	x.ExecAndRestart(fmt.Sprintf("CREATE STREAM s (%s, %s, %s)", numberedList(marks, "t%d timestamp"),
		numberedList(catalog.MaxColumns-marks, "c%d int"),
		numberedList(marks, "WATERMARK FOR t%[1]d AS t%[1]d")), "ok")
	x.ExecAndRestart("CREATE TABLE k ("+numberedList(catalog.MaxColumns-1, "c%d int")+")", "ok")
	x.ExecAndRestart("ALTER TABLE k ADD COLUMN z int", "ok")
	x.ExecAndRestart("CREATE INDEX ON k (z)", "ok")
	x.ExecAndRestart("ALTER TABLE k ADD UNIQUE (z)", "ok")
	x.ExecAndRestart("CREATE TABLE child (z int REFERENCES k (z))", "ok")
	x.ExecAndRestart("INSERT INTO k (z) VALUES (1)", "ok 1")
	x.ExecAndRestart("INSERT INTO child VALUES (1)", "ok 1")
}

// TestErrorTextIsNotState checks that the text of a constraint violation is node-local. A node that
// saw the violation reports the full error, and one that has restarted since only names the
// constraint.
func TestErrorTextIsNotState(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.SkipChecks = true
	x.ExecAndRestart("CREATE TABLE t (id int PRIMARY KEY)", "ok")
	x.ExecAndRestart("INSERT INTO t SELECT generate_series(1, 100000)", "ok")
	x.ExecAndRestart("INSERT INTO t VALUES (0)", "ok")
	x.ExecAndRestart("ALTER TABLE t ADD CONSTRAINT small CHECK (id < 7)", "ok")
	for i, want := range []string{
		`check constraint "small" of relation "t" is violated by some row`,
		`constraint "small" is violated by some row`,
	} {
		_, fault := app.Checked(x.nodes[i].app.Snapshot(), x.RelationID("t"))
		if fault == nil || fault.SQLState != "23514" || fault.Message != want {
			t.Errorf("node %d says %+v", i, fault)
		}
	}
}

// TestLongEntrySuspendsItsView is a regression test: a row or result too large for a checkpoint
// halted all validators.
func TestLongEntrySuspendsItsView(t *testing.T) {
	for version := protocol.First; version <= protocol.Newest; version++ {
		for query, rows := range map[string]string{
			"SELECT a.id FROM d a JOIN d b ON a.body = b.body":             "VALUES (1, repeat('x', 40000))",
			"SELECT id, body, row_number() OVER (ORDER BY id) AS n FROM d": "VALUES (1, repeat('x', 40000))",
			"SELECT id, length(string_agg(body, ',') OVER (ORDER BY id)) AS n FROM d": "SELECT i, " +
				"repeat('x', 20000) || i FROM generate_series(1, 60) i",
		} {
			if protocol.For(version).Supports(feature.LongKeys) && !strings.Contains(query, "string_agg") {
				continue // these rows fit
			}
			// A key holds the sort columns and the row.
			if protocol.For(version).Supports(feature.LargeValues) {
				query = "SELECT id, row_number() OVER (ORDER BY body || 1, body || 2, body || 3) AS n FROM d"
				rows = "VALUES (1, repeat('x', 800000))"
			}
			x := Restarting(t, version)
			x.ExecAndRestart("CREATE TABLE d (id int PRIMARY KEY, body text)", "ok")
			x.ExecAndRestart("CREATE MATERIALIZED VIEW v AS "+query, "ok")
			x.ExecAndRestart("INSERT INTO d "+rows, "ok")
			if said := x.Query("SELECT count(*) FROM v"); !strings.Contains(said, "too long for its state") {
				t.Errorf("version %d, %s: %s", version, query, said)
			}
			x.ExecAndRestart("UPDATE d SET body = 'short'", "ok")
			x.ExecAndRestart("ALTER MATERIALIZED VIEW v RESUME", "ok")
			for range 4 { // backfills are slow on these networks
				x.Block(nil)
			}
			if said := x.Query("SELECT count(*) FROM v"); strings.Contains(said, "ERROR") {
				t.Errorf("version %d, %s: %s", version, query, said)
			}
		}
	}
}

// TestLongDefinitionOfALoad is a regression test: a staged load with a definition too large for a
// tree leaf halted all validators.
func TestLongDefinitionOfALoad(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil) // a script declares no work in the first block
	x.ExecAndRestart("CREATE FUNCTION f(t text) RETURNS boolean LANGUAGE sql RETURN t = '"+
		strings.Repeat("x", 30_000)+"'", "ok")
	part := func(load string, calls, more int) string {
		// The comment appears once in the text of the load, and nowhere else.
		return x.stage(&datadriven.TestData{
			Cmd: "stage", CmdArgs: arguments("load=" + load),
			Input: "CREATE TABLE c /*" + strings.Repeat("y", 20_000+more) + "*/ (body text CHECK (NOT " +
				"coalesce(" + numberedList(calls, "f(body || '%d')") + "))); SELECT 'a'::text",
		})
	}
	part("1", 16, 0)
	first := dml.Loads(x.nodes[0].app.Snapshot().Reader(units.KindMeta))[0]
	left := dml.MaxDefinitionBytes - len(catalog.AppendDefinition(nil, first.Def))
	for _, c := range [][2]string{
		{part("2", 16, left), "ok 1"},
		{part("3", 16, left+1), "has 1000001 bytes, more than 1000000"},
		{part("4", 40, 0), "54000"},
	} {
		if !strings.Contains(c[0], c[1]) {
			t.Errorf("%.200s, want %s", c[0], c[1])
		}
	}
	x.ExecAndRestart("", "")
}

// TestCycleThroughPlainView is a regression test: a view that was redefined to depend on itself
// halted all validators.
func TestCycleThroughPlainView(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=1")
	x.ExecAndRestart(
		`CREATE TABLE t (id int PRIMARY KEY); CREATE MATERIALIZED VIEW v AS SELECT id FROM t;
		CREATE VIEW over_v AS SELECT id FROM v; CREATE VIEW over_t AS SELECT id FROM t;
		INSERT INTO t SELECT generate_series(1, 50)`, "ok 50")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id FROM t "+
		"WHERE false AND id IN (SELECT id FROM over_v)", "42P17")
	x.ExecAndRestart(
		"CREATE OR REPLACE MATERIALIZED VIEW v AS WITH unread AS (SELECT id FROM over_v) "+
			"SELECT id FROM t", "42P17")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id FROM over_t", "ok")
	x.ExecAndRestart("CREATE OR REPLACE VIEW over_t AS SELECT id FROM v", "42P17")
	x.ExecAndRestart("CREATE OR REPLACE VIEW over_t AS SELECT id FROM t WHERE id > 1", "ok")
}

func TestCycleThroughAnUnusedQueryIsNoInternalError(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.ExecAndRestart(
		`CREATE TABLE t (id int PRIMARY KEY); CREATE VIEW over_t AS SELECT id FROM t;
		CREATE MATERIALIZED VIEW v AS SELECT id FROM over_t; CREATE VIEW over_v AS SELECT id FROM v;
		CREATE MATERIALIZED VIEW w AS WITH unread AS (SELECT id FROM over_v) SELECT id FROM t`, "ok")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS TABLE w", "42P17")
	x.ExecAndRestart("CREATE OR REPLACE VIEW over_t AS TABLE w", "42P17")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS "+
		"WITH unread AS (TABLE over_v) SELECT id FROM t WHERE id > 1", "42P17")
}
