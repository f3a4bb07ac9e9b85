package writeset_test

import (
	"strings"
	"testing"

	"weir/protocol"
	"weir/testnet/abcisim"
)

// TestDDLMixedWithRows is a regression test: these transactions crashed all validators, lost an
// index or a view, or gave a view the same rows twice.
func TestDDLMixedWithRows(t *testing.T) {
	const insert = "; INSERT INTO t VALUES (7, 7)"
	for _, c := range []struct{ body, makes string }{
		{"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n + 1 AS n FROM t" + insert, ""},
		{"CREATE INDEX i ON t (n)" + insert, "DROP INDEX i"},
		{"CREATE INDEX i ON t (n); ALTER INDEX i RENAME TO j" + insert, "DROP INDEX j"},
		{"ALTER TABLE t ADD UNIQUE (n); TRUNCATE t" + insert, ""},
		{
			"CREATE MATERIALIZED VIEW y AS SELECT id FROM t; ALTER MATERIALIZED VIEW y RENAME TO z" + insert,
			"DROP MATERIALIZED VIEW z",
		},
		{"CREATE MATERIALIZED VIEW y AS SELECT id FROM t; TRUNCATE t", ""},
		{"CREATE TABLE k AS SELECT * FROM t; CREATE MATERIALIZED VIEW y AS SELECT count(*) FROM k", ""},
	} {
		t.Run(c.body, func(t *testing.T) {
			x := abcisim.WithViews(t)
			if got := x.Exec(c.body, true); strings.Contains(got, "ERROR") {
				t.Fatal(got)
			}
			x.RequireViewsLive()
			if c.makes != "" {
				x.ExecAndRestart(c.makes, "ok")
			}
		})
	}
}

// TestMigrationReadsItsNewColumn is a regression test: a transaction that added a column to a
// stream and read it crashed all validators or, for a bigint, stored weir_offset instead.
func TestMigrationReadsItsNewColumn(t *testing.T) {
	const (
		text   = "ALTER STREAM s ADD COLUMN c text DEFAULT 'x'; INSERT INTO t (a) SELECT c FROM s"
		number = "ALTER STREAM s ADD COLUMN d bigint DEFAULT 8; INSERT INTO t (b) SELECT d FROM s"
	)
	start := func(version uint32) *abcisim.Script {
		x := abcisim.Restarting(t, version)
		x.MustExec(`CREATE STREAM s (id int); CREATE TABLE t (a text, b bigint); INSERT INTO s VALUES (1);
			INSERT INTO s VALUES (2); CREATE TABLE h (id int PRIMARY KEY) WITH (history = true);
			INSERT INTO h VALUES (1)`)
		return x
	}
	x := start(protocol.Newest)
	x.ExpectResults("ok ok ok ok ok", x.SignSQL(text), x.SignSQL(number),
		x.SignSQL("ALTER TABLE h ADD COLUMN n int DEFAULT 5; INSERT INTO t (b) SELECT n FROM h_history"),
		x.SignSQL("CREATE STREAM s2 (id int); INSERT INTO t (b) SELECT id FROM s2_rejected"),
		x.SignSQL(
			"CREATE TABLE h2 (id int PRIMARY KEY) WITH (history = true); INSERT INTO h2 VALUES (6);"+
				"INSERT INTO t (b) SELECT id FROM h2_history"))
	if got := x.Query("SELECT string_agg(a, ''), sum(b) FROM t"); !strings.Contains(got, "xx") ||
		!strings.Contains(got, "27") {
		t.Error(got)
	}

	// Version 2 is frozen, so its blocks keep their results.
	x = start(2)
	x.ExpectResults("XX000", x.SignSQL(text))
	x.ExecAndRestart("INSERT INTO s VALUES (3)", "ok 1")
}

// TestViewWithTheIdOfATableThatWasUndone is a regression test: such a view appeared empty to
// readers in the same block.
func TestViewWithTheIdOfATableThatWasUndone(t *testing.T) {
	x := abcisim.WithViews(t)
	got := x.Exec(`SAVEPOINT a; CREATE TABLE k AS SELECT * FROM t; ROLLBACK TO a;
		CREATE MATERIALIZED VIEW y AS SELECT id FROM t;
		CREATE MATERIALIZED VIEW z AS SELECT id FROM y`, true)
	if strings.Contains(got, "ERROR") {
		t.Fatal(got)
	}
	x.RequireViewsLive()
}
