package nodetest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/node/nodetest"
)

// outcome checks the rows and the command tag of a statement, or its SQLSTATE.
func (c *copier) outcome(want, text string, args ...any) {
	c.t.Helper()
	if got := c.outcomeOf(text, args...); got != want {
		c.t.Errorf("%s: %q; want %q", text, got, want)
	}
}

func (c *copier) outcomeOf(text string, args ...any) (out string) {
	rows, _ := c.Query(c.t.Context(), text, args...)
	for rows.Next() {
		values, _ := rows.Values()
		out += fmt.Sprint(values)
	}
	if e, ok := errors.AsType[*pgconn.PgError](rows.Err()); ok {
		return e.Code
	} else if rows.Err() != nil {
		return rows.Err().Error()
	}
	return out + rows.CommandTag().String()
}

// TestLargeTable runs statements on a table that no block can scan. The subtests share it, because
// filling it takes most of the time.
func TestLargeTable(t *testing.T) {
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Parameters.OpenLoads = 1 // a script must drop the load that it replaces
		g.Roles = append(g.Roles, auth.Role{Name: "clerk", Gateways: []string{auth.AnyWriter}})
	})
	connectTo(t, n).run("CREATE TABLE event (id int PRIMARY KEY, kind int, v int DEFAULT 0)",
		"CREATE TABLE summary (kind int PRIMARY KEY, n bigint, day date)",
		"CREATE TABLE archive (LIKE event)",
		"INSERT INTO event SELECT g, g % 1000 FROM generate_series(1, 102000) g")
	t.Run("few rows are written", func(t *testing.T) { writesFewRows(connectTo(t, n)) })
	t.Run("concurrent updates are kept", func(t *testing.T) { keepsConcurrentUpdates(t, n) })
	t.Run("privileges and policies hold", func(t *testing.T) { keepsPrivileges(t, n) })
	t.Run("constraints are validated later", func(t *testing.T) { validatesLater(connectTo(t, n)) })
	t.Run("a migration is atomic", func(t *testing.T) { migrates(connectTo(t, n), connectTo(t, n)) })
}

func writesFewRows(c *copier) {
	const counts = "(SELECT kind, count(*) n FROM event WHERE kind < 4 GROUP BY 1) x"
	batch := func(column string, kind int) string {
		return fmt.Sprintf("(SELECT %s FROM event WHERE kind = %d ORDER BY id LIMIT 2", column, kind)
	}
	c.outcome("[1][1001]DELETE 2", "DELETE FROM event WHERE id IN "+
		"(SELECT id FROM event WHERE kind = $1 ORDER BY id LIMIT $2) RETURNING id", 1, 2)
	for _, s := range [][2]string{
		{"DELETE 2", "DELETE FROM event WHERE ctid IN " + batch("ctid", 2) + ")"},
		{"[3 1][1003 1]UPDATE 2", "WITH b AS " + batch("id", 3) + " FOR UPDATE SKIP LOCKED) " +
			"UPDATE event e SET v = v + 1 FROM b WHERE e.id = b.id RETURNING b.id, v"},
		{"INSERT 0 204", "WITH moved AS (DELETE FROM event WHERE kind % 500 = 4 RETURNING *) " +
			"INSERT INTO archive SELECT * FROM moved"},
		{"UPDATE 0", "UPDATE event SET v = 1 WHERE kind = -1 RETURNING id"},
		{"[5]UPDATE 1", "UPDATE event SET v = 1 WHERE kind BETWEEN 5 AND 6 AND id + 0 < 6 RETURNING id"},
		{"DELETE 101", "DELETE FROM event a USING event b " +
			"WHERE a.kind = 7 AND a.kind = b.kind AND a.id > b.id"},
		{"[1 100][0 102]INSERT 0 2", "INSERT INTO summary SELECT kind, count(*), '2020-01-02' " +
			"FROM event WHERE kind < 2 GROUP BY 1 ORDER BY 1 DESC ON CONFLICT DO NOTHING RETURNING kind, n"},
		{"MERGE 4", "MERGE INTO summary s USING " + counts + " ON s.kind = x.kind WHEN MATCHED THEN " +
			"UPDATE SET n = s.n + x.n WHEN NOT MATCHED THEN INSERT VALUES (x.kind + 1, x.n)"},
		{"[4]DELETE 1", "DELETE FROM summary s " +
			"WHERE NOT EXISTS (SELECT FROM event e WHERE e.kind = s.kind) RETURNING kind"},
		{"[0 204][1 200][3 100]SELECT 3", "SELECT kind, n FROM summary ORDER BY 1"},
		{"[0 0][1 0][3 2]UPDATE 3", "UPDATE summary s " +
			"SET n = (SELECT sum(v) FROM event e WHERE e.kind = s.kind) RETURNING kind, n"},
		{"MERGE 2", "MERGE INTO event e USING (VALUES (7), (-1)) x (kind) ON e.kind = x.kind " +
			"WHEN MATCHED THEN UPDATE SET v = 7 WHEN NOT MATCHED THEN INSERT VALUES (0, x.kind)"},
		{"[101692 10]SELECT 1", "SELECT count(*), sum(v) FROM event"},
		{"54000", "UPDATE event SET v = 0 WHERE kind > -9 RETURNING id"},
		{"54000", "DELETE FROM event WHERE random() < 0 RETURNING id"},
		{"BEGIN", "BEGIN ISOLATION LEVEL SERIALIZABLE"},
		{"54000", "DELETE FROM event WHERE kind = 8 RETURNING id"},
		{"ROLLBACK", "ROLLBACK"},
	} {
		c.outcome(s[0], s[1])
	}
}

func keepsConcurrentUpdates(t *testing.T, n *nodetest.Network) {
	c, other, watcher := connectTo(t, n), connectTo(t, n), connectTo(t, n)
	const take = "UPDATE event SET v = 1 WHERE id = (SELECT id FROM event WHERE kind = 10 AND v = 0 " +
		"ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id"
	other.run("BEGIN")
	other.outcome("[10]UPDATE 1", take)
	c.outcome("[1010]UPDATE 1", take)
	other.run("COMMIT")

	// Each statement has found both rows by the time that it waits. One then no longer qualifies.
	for kind, condition := range map[int]string{
		11: "kind = 11",
		12: "EXISTS (SELECT FROM event b WHERE b.id = 12 AND b.kind = a.kind)",
	} {
		other.run("BEGIN", fmt.Sprint("UPDATE event SET v = 100 WHERE id = 1000 + ", kind),
			fmt.Sprint("UPDATE event SET kind = 999 WHERE id = 2000 + ", kind))
		got := make(chan string, 1)
		go func() {
			got <- c.outcomeOf("UPDATE event a SET v = v + 1 WHERE id + 0 BETWEEN 1000 AND 3000 AND " +
				condition + " RETURNING v")
		}()
		for len(got) == 0 && watcher.outcomeOf(
			"SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'") == "SELECT 0" {
			continue
		}
		other.run("COMMIT")
		if got := <-got; got != "[101]UPDATE 1" {
			t.Errorf("%s: %s", condition, got)
		}
	}
}

func keepsPrivileges(t *testing.T, n *nodetest.Network) {
	conn, err := pgx.Connect(t.Context(), n.DSN("clerk"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.Background()) }()
	owner, c := connectTo(t, n), &copier{conn, t}
	const update = "UPDATE event SET v = 3 WHERE kind = 20 AND v = 0"
	const counted = "WITH u AS (" + update + " RETURNING 1) SELECT count(*) FROM u"
	owner.run("GRANT SELECT (kind, v), UPDATE (v) ON event TO clerk")
	c.outcome("54000", counted) // it may not read the keys
	owner.run("GRANT SELECT (id) ON event TO clerk")
	c.outcome("42501", "UPDATE event SET kind = 0 WHERE kind = 20 RETURNING id")
	c.outcome("42501", "DELETE FROM event WHERE kind = 20 RETURNING id")
	owner.run("ALTER TABLE event ENABLE ROW LEVEL SECURITY",
		"CREATE POLICY reads ON event FOR SELECT USING (id <> 20)",
		"CREATE POLICY writes ON event FOR UPDATE USING (id <> 1020)")
	c.outcome("UPDATE 100", update)
	c.outcome("42501", "COPY event FROM 'load:1' WITH (step 1, "+
		"statement 'ALTER TABLE event DISABLE ROW LEVEL SECURITY', next '"+update+"')")
	owner.run("DROP POLICY reads ON event", "DROP POLICY writes ON event",
		"ALTER TABLE event DISABLE ROW LEVEL SECURITY")
	owner.outcome("[20][1020]SELECT 2", "SELECT id FROM event WHERE kind = 20 AND v = 0 ORDER BY 1")
}

func validatesLater(c *copier) {
	const valid = "SELECT string_agg(convalidated::text, ' ' ORDER BY conname) FROM pg_constraint " +
		"WHERE conname IN ('small', 'known')"
	c.run("CREATE TABLE kind AS SELECT generate_series(-1, 998) AS id",
		"ALTER TABLE kind ADD PRIMARY KEY (id)",
		"ALTER TABLE event ADD CONSTRAINT small CHECK (id < 102000) NOT VALID",
		"ALTER TABLE event ADD CONSTRAINT known FOREIGN KEY (kind) REFERENCES kind NOT VALID")
	c.outcome("23503", "DELETE FROM kind WHERE id = 998")
	c.outcome("23514", "ALTER TABLE event VALIDATE CONSTRAINT small")
	c.outcome("23503", "ALTER TABLE event VALIDATE CONSTRAINT known")
	c.run("BEGIN")
	c.outcome("23503", "ALTER TABLE event VALIDATE CONSTRAINT known")
	c.run("ROLLBACK")
	c.ask("false false", valid)
	c.run("INSERT INTO kind VALUES (999)", "ALTER TABLE event VALIDATE CONSTRAINT known")
	c.ask("true false", valid)
	c.run("ALTER TABLE event DROP CONSTRAINT small, DROP CONSTRAINT known",
		"CREATE VIEW events AS SELECT * FROM event")
	c.outcome("54000", "UPDATE events SET v = 0")
	c.outcome("UPDATE 1", "UPDATE events SET v = v WHERE id = 500")

	const apart = "ALTER TABLE event ADD CONSTRAINT apart " +
		"EXCLUDE USING gist (kind WITH =, int4range(id, id + %d) WITH &&) WHERE (kind = 500)"
	c.outcome("23P01", fmt.Sprintf(apart, 1001))
	c.run(fmt.Sprintf(apart, 1000))
	c.outcome("23P01", "INSERT INTO event VALUES (102001, 500)")
	c.run("ALTER TABLE event DROP CONSTRAINT apart", "DROP VIEW events")
}

func migrates(c, other *copier) {
	c.run("CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM event",
		"BEGIN", "ALTER TABLE event ADD next int")
	c.tagged("UPDATE 101692", "UPDATE event SET next = id + 1 WHERE next IS NULL")
	c.run("CREATE INDEX ON event (next)", "ALTER TABLE event ALTER next SET NOT NULL",
		"ALTER TABLE event ADD parent int REFERENCES summary", "INSERT INTO summary VALUES (-1)")
	other.outcome("42703", "SELECT next FROM event")
	other.run("INSERT INTO event VALUES (-5, 0)")
	c.run("COMMIT")
	other.ask("101693 101693", "SELECT concat_ws(' ', count(next), (TABLE total)) FROM event")
	other.outcome("[-5]SELECT 1", "SELECT id FROM event WHERE next = -4")
	other.outcome("23502", "INSERT INTO event VALUES (-6, 0)")
	other.outcome("23503", "UPDATE event SET parent = 77 WHERE id = -5")

	c.run("BEGIN", "ALTER TABLE event ADD later int")
	c.outcome("23502", "ALTER TABLE event ALTER later SET NOT NULL")
	c.run("ROLLBACK", "BEGIN")
	c.outcome("23514", "ALTER TABLE event ADD CHECK (id > 0)")
	c.run("ROLLBACK")
	c.outcome("42703", "SELECT later FROM event")

	// The longest script fails at its first row. A longer one is not tried.
	for statements, want := range map[int]string{32: "22012", 33: "54000"} {
		c.run("BEGIN", strings.Repeat("ALTER TABLE event ALTER v SET DEFAULT 1;", statements-1))
		c.outcome(want, "ALTER TABLE event ADD CHECK (1 / (id + 5) > 0)")
		c.run("ROLLBACK")
	}
}
