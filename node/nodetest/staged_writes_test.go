package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/node/nodetest"
)

// stagedTables starts a network whose blocks hold a few thousand rows, with a table under triggers.
func stagedTables(t *testing.T) (c, other *copier) {
	t.Helper()
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Parameters.BatchRows, g.Parameters.BlockWork = 256, 65_536
	})
	c, other = connectTo(t, n), connectTo(t, n)
	c.run("CREATE SCHEMA app", "SET search_path = app", "SET timezone = 'Asia/Tokyo'",
		`CREATE TABLE t (n serial, id int PRIMARY KEY, v text NOT NULL, at timestamptz,
			day text DEFAULT '2026-01-01 20:00Z'::timestamptz::date, u uuid DEFAULT gen_random_uuid())`,
		"CREATE INDEX ON t (v)", "CREATE TABLE log (id int)",
		"CREATE MATERIALIZED VIEW counts AS SELECT count(*) AS n, sum(length(v)) AS v FROM t",
		`CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			NEW.v := coalesce(NEW.v, 'none'); RETURN CASE WHEN NEW.id <> 0 THEN NEW END; END $$`,
		`CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO log VALUES (NEW.id); RETURN NULL; END $$`,
		"CREATE TRIGGER fill BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION fill()",
		"CREATE TRIGGER audit AFTER INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION audit()")
	return c, other
}

const stagedTotals = "SELECT concat_ws(' ', n, v, (SELECT count(*) FROM app.log)) FROM app.counts"

func TestLargeWritesUnderTriggers(t *testing.T) {
	c, other := stagedTables(t)
	var data strings.Builder
	for i := range 8001 {
		fmt.Fprintf(&data, "2026-01-01 09:00\t\\N\t%d\n", 8000-i)
	}
	n, err := c.copies("t (at, v, id)", strings.NewReader(data.String()))
	if n != 8000 || err != nil {
		t.Fatal(n, err)
	}
	c.ask("8000 8000 8000", `SELECT concat_ws(' ', count(*), count(DISTINCT u), max(n)) FROM t
		WHERE n + id = 8001 AND v = 'none' AND at = '2026-01-01 00:00Z' AND day = '2026-01-02'`)
	c.tagged("UPDATE 8000", "UPDATE t SET v = 'ab'")
	c.ask("8000 16000 16000", stagedTotals)

	c.run("BEGIN")
	c.tagged("INSERT 0 8000", `INSERT INTO t (id, v) SELECT i * 2, 'abc'
		FROM generate_series(1, 8000) i ON CONFLICT (id) DO UPDATE SET v = excluded.v`)
	c.ask("8000", "SELECT count(*) FROM t WHERE v = 'abc'")
	other.ask("8000 16000 16000", stagedTotals)
	c.run("ROLLBACK", "CREATE TEMP TABLE source AS SELECT generate_series(4001, 12000) AS id")
	c.tagged("INSERT 0 8000", `INSERT INTO t (v, id) SELECT 'a', id FROM source
		ON CONFLICT (id) DO UPDATE SET v = t.v || excluded.v`)
	c.ask("12000 24000 24000", stagedTotals)
	c.tagged("MERGE 12000", `MERGE INTO t USING generate_series(1, 12000) i ON id = i
		WHEN MATCHED AND i > 6000 THEN DELETE WHEN MATCHED THEN UPDATE SET v = ''`)
	c.ask("6000 0 30000", stagedTotals)

	c.fails("UPDATE t SET v = 1 / (id - 5999)", "22012")
	c.run("CREATE TRIGGER once AFTER UPDATE ON t EXECUTE FUNCTION audit()")
	c.fails("UPDATE t SET v = 'x'", "54000")
	c.ask("6000 0 30000", stagedTotals)
}

func TestTransactionLargerThanABlock(t *testing.T) {
	c, other := stagedTables(t)
	const rows = 2500
	statements := func(text string) {
		t.Helper()
		var b pgx.Batch
		for i := range rows {
			b.Queue(text, i+1)
		}
		if err := c.SendBatch(t.Context(), &b).Close(); err != nil {
			t.Fatal(err)
		}
	}
	const drawn = "SELECT md5(string_agg(concat(n, u), '' ORDER BY id)) FROM app.t"
	c.run("BEGIN", "SELECT pg_advisory_xact_lock(1)")
	statements("INSERT INTO t (id) VALUES ($1)")
	statements("UPDATE t SET v = v || 'x' WHERE id = $1")
	c.run("SAVEPOINT s", "DELETE FROM t WHERE id = 1", "ROLLBACK TO s", "NOTIFY done")
	var seen, id string
	if err := c.QueryRow(t.Context(), "SELECT ("+drawn+"), pg_current_xact_id()::text").
		Scan(&seen, &id); err != nil {
		t.Fatal(err)
	}
	other.run("INSERT INTO app.log VALUES (0)")
	c.run("COMMIT")
	other.ask(seen, drawn)
	other.ask("2500 12500 5001", stagedTotals)
	c.ask("committed", "SELECT pg_xact_status('"+id+"')")
	other.ask("true", "SELECT pg_try_advisory_lock(1)::text")

	statements("UPDATE t SET v = '' WHERE id = $1") // as one pipeline
	c.run("BEGIN")
	statements("UPDATE t SET v = 'lost' WHERE id = $1")
	c.run("CREATE TABLE late (id int)")
	c.fails("COMMIT", "54000")
	c.ask("2500 0 7501", stagedTotals)
}
