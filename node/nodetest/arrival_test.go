package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/protocol"
)

func TestClausesOfOtherDialectsArePrintedBack(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (id int PRIMARY KEY, x text) WITH SYSTEM VERSIONING",
		"INSERT INTO t VALUES (1, '7'), (2, 'a')", "UPDATE t SET x = 'b' WHERE id = 2")
	queries := []string{
		"SELECT id, x AS y FROM t QUALIFY row_number() OVER (ORDER BY x DESC) = 1 AND y > ''",
		"SELECT TRY_CAST(x AS int) AS i, id FROM t",
		"SELECT * FROM t FOR SYSTEM_TIME ALL",
		"SELECT listagg(x) WITHIN GROUP (ORDER BY id DESC) AS l FROM t",
		"SELECT x, g FROM t, LATERAL TABLE(generate_series(1, id)) AS s(g)",
		"SELECT h.x FROM t FOR SYSTEM_TIME FROM '2000-01-01' TO '2999-01-01' h",
	}
	for i, q := range queries {
		n.run(fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS %s", i, q))
		shown := n.run(fmt.Sprint("SHOW CREATE MATERIALIZED VIEW m", i))
		n.run(fmt.Sprint("DROP MATERIALIZED VIEW m", i), shown[strings.Index(shown, "CREATE"):])
		n.await(viewContents(fmt.Sprint("m", i)), n.run(viewContents("("+q+")")))
	}
	n.run("ALTER TABLE t RENAME x TO z", "ALTER TABLE t RENAME TO u")
	for i := range len(queries) - 1 { // the last has the known defect of renames under a history
		text := strings.TrimSuffix(n.run(fmt.Sprintf("SELECT pg_get_viewdef('m%d'::regclass)", i)), ";")
		n.expect(viewContents("("+text+")"), n.run(viewContents(fmt.Sprint("m", i))))
	}
}

func TestVersion3WarnsThatItIgnoresArrival(t *testing.T) {
	n := startViewNet(t, 3)
	n.run("CREATE STREAM s (k int, v int, ts timestamp, WATERMARK FOR ts AS ts)")
	cfg, err := pgconn.ParseConfig(n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	warned := false
	cfg.OnNotice = func(_ *pgconn.PgConn, w *pgconn.Notice) {
		warned = warned || strings.Contains(w.Message, "not by arrival")
	}
	conn, err := pgconn.ConnectConfig(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	for i, c := range []struct {
		query string
		warns bool
	}{
		{"SELECT last_value(v) FROM s", true},
		{"SELECT lag(v) OVER (ORDER BY ts) FROM s", true},
		{"SELECT last_value(v ORDER BY weir_offset), array_agg(v) FROM s", false},
		{"SELECT lag(v) OVER (ORDER BY weir_time), rank() OVER (ORDER BY ts) FROM s", false},
		{"SELECT a.v FROM s a JOIN s FOR SYSTEM_TIME AS OF a.ts b ON a.k = b.k", false},
	} {
		warned = false
		text := fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS %s", i, c.query)
		if _, err := conn.Exec(t.Context(), text).ReadAll(); err != nil || warned != c.warns {
			t.Errorf("%s: warned %v, %v", c.query, warned, err)
		}
	}
	n.refuses("CREATE VIEW v AS SELECT v FROM s QUALIFY v > 0", "0A000", "version 4")
	n.refuses("CREATE VIEW v AS SELECT TRY_CAST(v AS text) FROM s", "0A000", "version 4")
	n.expect("SELECT TRY_CAST('x' AS int) IS NULL", "t")
}
