package nodetest_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"weir/protocol"
	"weir/stream/sql/bind"
	"weir/stream/streamtest/postgres"
)

// catalogScript returns the statements of a file, which has one on each line.
func catalogScript(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile("testdata/catalog/" + name + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Split(strings.TrimSpace(string(text)), "\n"),
		func(line string) bool { return strings.HasPrefix(line, "--") })
}

// catalogAnswer returns the column names and rows of a query, which it prepares and executes twice.
// Arrays of rows are added in the binary format.
func catalogAnswer(t *testing.T, conn *pgconn.PgConn, text string) string {
	d, err := conn.Prepare(t.Context(), "", text, nil)
	if err != nil {
		return viewSQLState(err)
	}
	var out strings.Builder
	for format := range int16(2) {
		formats := make([]int16, len(d.Fields))
		for i, f := range d.Fields {
			if out.WriteString(f.Name + " "); f.DataTypeOID == pgtype.RecordArrayOID {
				formats[i] = format
			}
		}
		result := conn.ExecPrepared(t.Context(), "", nil, nil, formats).Read()
		if result.Err != nil {
			return viewSQLState(result.Err)
		}
		fmt.Fprintf(&out, "%q\n", result.Rows)
	}
	return out.String()
}

func TestCatalogsEqualPostgres(t *testing.T) {
	pg := postgres.Start(t)
	for _, text := range catalogScript(t, "schema") {
		(&viewSession{t: t, conn: pg}).run(text)
	}
	for _, version := range []uint32{2, protocol.Newest} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			n := startViewNet(t, version)
			n.write(catalogScript(t, "schema")...)
			for _, text := range catalogScript(t, "queries") {
				got := catalogAnswer(t, n.conn, text)
				if want := catalogAnswer(t, pg, text); got != want {
					_, err := n.try(text)
					t.Errorf("%s\n got %s\nwant %s\n%v", text, got, want, err)
				}
			}
		})
	}
}

func TestAdministrationToolsConnect(t *testing.T) {
	pg, n := &viewSession{t: t, conn: postgres.Start(t)}, startViewNet(t, protocol.Newest)
	pg.run(catalogScript(t, "schema")...)
	n.run(catalogScript(t, "schema")...)
	for _, text := range catalogScript(t, "tools") {
		got, err := n.try(text)
		if want := pg.run(text); err != nil || got != want {
			t.Errorf("%s\n got %s, %v\nwant %s", text, got, err, want)
		}
	}
}

func TestRelationsInACatalogQuery(t *testing.T) {
	var union func(n int) string
	union = func(n int) string {
		if n == 1 {
			return "SELECT oid FROM pg_tablespace"
		}
		return "(" + union(n/2) + ") UNION ALL (" + union(n-n/2) + ")"
	}
	n := startViewNet(t, protocol.Newest)
	got := n.run(union(bind.MaxMeteredFromItems))
	if strings.Count(got, "1663") != bind.MaxMeteredFromItems {
		t.Errorf("at the limit: %s", got)
	}
	if _, err := n.try(union(bind.MaxMeteredFromItems + 1)); viewSQLState(err) != "54001" {
		t.Errorf("above the limit: %v", err)
	}
}

func TestExplainExecute(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (id int PRIMARY KEY, v text)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')",
		"PREPARE q (int) AS SELECT v FROM t WHERE id >= $1")
	if got := n.run("EXPLAIN ANALYZE VERBOSE EXECUTE q(1 + 1)"); !strings.Contains(got, ";rows: 1;") {
		t.Errorf("EXPLAIN ANALYZE: %s", got)
	}
	// The query macros of sqlx prepare through the protocol, and expect one array in JSON.
	for i, text := range []string{
		"SELECT v FROM t WHERE id = $1", "INSERT INTO t VALUES ($1, 'c') RETURNING id",
		"UPDATE t SET v = 'c' WHERE id = $1 RETURNING v", "DELETE FROM t WHERE id = $1 RETURNING v",
	} {
		name := fmt.Sprint("sqlx_s_", i)
		if _, err := n.conn.Prepare(t.Context(), name, text, nil); err != nil {
			t.Fatal(err)
		}
		explain := "EXPLAIN (VERBOSE, SETTINGS, FORMAT JSON) EXECUTE " + name + "(NULL)"
		r := n.conn.ExecParams(t.Context(), explain, nil, nil, nil, []int16{1}).Read()
		var plans []any
		if r.Err != nil || len(r.Rows) != 1 || r.FieldDescriptions[0].DataTypeOID != pgtype.JSONOID ||
			json.Unmarshal(r.Rows[0][0], &plans) != nil || len(plans) > 1 {
			t.Errorf("%s: %q, %v", text, r.Rows, r.Err)
		}
	}
	if got := n.run("TABLE t"); got != "1|a;2|b" {
		t.Errorf("EXPLAIN has changed the rows to %s", got)
	}
}

func TestRulesAreRefusedWithAHint(t *testing.T) {
	startViewNet(t, protocol.Newest).refuses("CREATE RULE r AS ON INSERT TO t DO NOTHING", "0A000",
		"materialized view")
}
