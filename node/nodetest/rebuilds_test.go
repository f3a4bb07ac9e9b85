package nodetest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/table"
	"weir/protocol"
)

// TestRefillKeepsForgottenRows uses a view over a stream whose rows retention has removed. TRUNCATE
// and a large COPY must either leave the view correct or be refused.
func TestRefillKeepsForgottenRows(t *testing.T) {
	if testing.Short() {
		t.Skip("writes half a million rows")
	}
	n := startViewNet(t, protocol.Newest, func(g *auth.Genesis) { g.Parameters.SegmentLeaves = 1 })
	n.run("CREATE STREAM sales (shop int, n int) WITH (retention = '1 second')",
		"CREATE TABLE shops (id int PRIMARY KEY)",
		"CREATE MATERIALIZED VIEW known AS SELECT id FROM shops WHERE id < 10",
		"CREATE MATERIALIZED VIEW totals AS SELECT shop, sum(n) AS n, count(id) AS known "+
			"FROM sales LEFT JOIN known ON id = shop GROUP BY shop",
		"INSERT INTO sales VALUES (1, 100)", "INSERT INTO sales VALUES (1, 10)")
	n.await("CREATE TABLE IF NOT EXISTS tick (a int); SELECT count(*) < 2 FROM sales", "t")

	var rows strings.Builder
	for id := range table.StatementRows + 1 {
		fmt.Fprintln(&rows, id)
	}
	_, err := n.conn.CopyFrom(t.Context(), strings.NewReader(rows.String()), "COPY shops FROM STDIN")
	if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Hint != ddl.HintCopy {
		t.Errorf("COPY: %v", err)
	}
	for from := 0; from < ddl.MaxTruncatedRows; from += 50_000 {
		n.run(fmt.Sprintf("INSERT INTO shops SELECT generate_series(%d, %d)", from+1, from+50_000))
	}
	n.run("INSERT INTO shops VALUES (0)")
	n.refuses("TRUNCATE shops", "55000", ddl.HintTruncate)
	n.run("DELETE FROM shops WHERE id = 0")
	n.expect("TABLE totals", "1|110|2")
	n.run("TRUNCATE shops")
	n.expect("TABLE totals", "1|110|0")

	n.run("ALTER MATERIALIZED VIEW known SUSPEND")
	_, err = n.conn.CopyFrom(t.Context(), strings.NewReader(rows.String()), "COPY shops FROM STDIN")
	if err == nil || !strings.Contains(err.Error(), "could no longer catch up") {
		t.Errorf("COPY under a suspended view: %v", err)
	}
	n.run("ALTER MATERIALIZED VIEW known SUSPEND WITHOUT BACKLOG")
	_, err = n.conn.CopyFrom(t.Context(), strings.NewReader(rows.String()), "COPY shops FROM STDIN")
	if err != nil {
		t.Fatal(err)
	}
	n.expect("SELECT DISTINCT state FROM weir_views", "suspended")
	n.refuses("ALTER MATERIALIZED VIEW totals RESUME CASCADE", "55000", "FROM RETAINED")
}

func TestSuspendAndResumeInOneTransaction(t *testing.T) {
	const alter = "ALTER MATERIALIZED VIEW "
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (id int)", "CREATE MATERIALIZED VIEW v AS TABLE t",
		"CREATE MATERIALIZED VIEW w AS TABLE v", "INSERT INTO t VALUES (1)")
	for _, c := range []struct{ text, states string }{
		{alter + "w SUSPEND;" + alter + "w RESUME", "live;live"},
		{alter + "v SUSPEND;" + alter + "v RESUME", "live;live"},
		{alter + "w SUSPEND", "live;suspended"},
		{alter + "w RESUME;" + alter + "w SUSPEND;" + alter + "w RESUME", "live;live"},
		{alter + "v SUSPEND; INSERT INTO t VALUES (2);" + alter + "w RESUME CASCADE", "live;live"},
		{"SAVEPOINT s;" + alter + "v SUSPEND; ROLLBACK TO s;" + alter + "w RESUME", "live;live"},
		{
			alter + "v SUSPEND; CREATE MATERIALIZED VIEW x AS TABLE w;" + alter + "x RESUME CASCADE",
			"live;live;live",
		},
	} {
		n.run("BEGIN;" + c.text + "; COMMIT")
		n.expect("SELECT state FROM weir_views ORDER BY name", c.states)
	}
	n.expect("SELECT sum(id) FROM x", "3")
}
