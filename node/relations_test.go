package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"weir/client/api"
)

// TestRelations compares the row counts of GET /v1/relations with those that SQL computes, while
// the relations change.
func TestRelations(t *testing.T) {
	n := newNetwork(t)
	c := n.connect(t)
	for _, sql := range []string{
		`CREATE STREAM readings (at timestamp, kwh int CHECK (kwh >= 0),
		   WATERMARK FOR at AS at - INTERVAL '1 hour')`,
		`CREATE TABLE meters (id bigint PRIMARY KEY, place text)`,
		`CREATE MATERIALIZED VIEW places AS SELECT place FROM meters`, // equal rows, a hidden key
		`CREATE MATERIALIZED VIEW shares WITH (on_error = 'warn')
			AS SELECT 10 / kwh AS share FROM readings`,
		`CREATE MATERIALIZED VIEW hours AS SELECT window_end, count(*) AS n
		   FROM TUMBLE(readings, at, INTERVAL '1 hour') GROUP BY window_start, window_end
		   EMIT ON WINDOW CLOSE`,
		`CREATE SCHEMA "Two"`, `CREATE TABLE "Two"."Order" (id bigint PRIMARY KEY)`,
	} {
		if _, err := c.Exec(t.Context(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
	for i, sql := range []string{
		`INSERT INTO meters VALUES (1, 'hall'), (2, 'hall'), (3, 'attic')`,
		`INSERT INTO readings VALUES ('2026-01-05 08:00', 0), ('2026-01-05 12:00', 5)`,
		`INSERT INTO readings VALUES ('2026-01-05 08:10', 7)`, // late
		`DELETE FROM meters WHERE id = 2`,
		`INSERT INTO "Two"."Order" VALUES (1), (2)`,
	} {
		if _, err := c.Exec(t.Context(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		list := n.relationsList(t, "")
		for _, r := range list.Relations {
			got := n.ask(t, fmt.Sprintf("SELECT count(*) FROM %s AS OF HEIGHT %d", r.Text, list.Height))
			if r.Rows == nil || fmt.Sprint(*r.Rows) != *got.Rows[0][0] {
				t.Errorf("after statement %d, %s has %s rows, not %v", i, r.Text, *got.Rows[0][0], r.Rows)
			}
		}
	}
	brief := map[string]api.RelationInfo{}
	for _, r := range n.relationsList(t, "?brief=1").Relations {
		if r.SQL != "" || r.Columns != nil {
			t.Errorf("%s has a definition", r.Name)
		}
		brief[r.Text] = r
	}
	in, hours := brief["readings"], brief["hours"]
	if in.Late != 1 || in.Rejected != 0 || in.Next != 3 || in.Watermarks[0].Waits != 3600 ||
		in.Watermarks[0].Upto.Hour() != 11 {
		t.Errorf("readings: %+v", in)
	}
	if hours.State != "live" || hours.Late != 1 || hours.Watermarks[0].Column != "window_end" {
		t.Errorf("hours: %+v", hours)
	}
	if brief["shares"].Errors != 1 || brief["shares_errors"].Of != brief["shares"].ID ||
		brief[`"Two"."Order"`].Schema != "Two" || !brief["weir_orgs"].System {
		t.Errorf("%+v", brief)
	}
	for _, r := range n.relationsList(t, "").Relations {
		for _, k := range r.Key {
			if k >= len(r.Columns) {
				t.Errorf("the key of %s has column %d of %d", r.Name, k, len(r.Columns))
			}
		}
	}
}

// relationsList fetches GET /v1/relations.
func (n *network) relationsList(t *testing.T, query string) (out api.Relations) {
	t.Helper()
	resp, err := http.Get("http://" + n.http + api.PathRelations + query)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&out); err != nil {
		t.Fatal(err)
	}
	return out
}

// ask runs a query over HTTP. If the query fails, the result has no columns.
func (n *network) ask(t *testing.T, sql string) (out api.Result) {
	t.Helper()
	out, _ = n.tried(t, sql)
	return out
}

func (n *network) tried(t *testing.T, sql string) (out api.Result, refused api.Error) {
	t.Helper()
	body, err := json.Marshal(api.SQL{SQL: sql})
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.Post("http://"+n.http+api.PathQuery, "application/json", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	into := any(&out)
	if resp.StatusCode != http.StatusOK {
		into = &refused
	}
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		t.Fatal(err)
	}
	return out, refused
}

// TestSessionStatementsOverHTTP checks that the HTTP API answers read-only statements that need a
// session.
func TestSessionStatementsOverHTTP(t *testing.T) {
	n := newNetwork(t)
	c := n.connect(t)
	run(t, c, "CREATE TABLE", "CREATE TABLE t (id bigint PRIMARY KEY, a text)")
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE MATERIALIZED VIEW v AS SELECT a, count(*) AS n FROM t GROUP BY a")
	for sql, want := range map[string]string{
		"SELECT name, state FROM weir_views":        "v|live",
		"EXPLAIN SELECT a FROM t WHERE id = 1":      "Reads a range of t by its key (id)",
		"EXPLAIN (FORMAT JSON) MATERIALIZED VIEW v": `"label": "source t"`,
		"SHOW timezone": "UTC",
		"SELECT relname FROM pg_class WHERE relname='v'": "v",
		"SELECT 1": "1",
	} {
		got, refused := n.tried(t, sql)
		var lines []string
		for _, row := range got.Rows {
			var cells []string
			for _, cell := range row {
				cells = append(cells, *cell)
			}
			lines = append(lines, strings.Join(cells, "|"))
		}
		if !strings.Contains(strings.Join(lines, "\n"), want) || got.Height == 0 {
			t.Errorf("%s: %q %+v", sql, lines, refused)
		}
	}
	got := n.ask(t, "SELECT pid FROM pg_stat_activity")
	if len(got.Columns) != 1 || len(got.Rows) > 0 {
		t.Errorf("pg_stat_activity shows others: %+v", got)
	}
	const lookup = "WITH unused AS (TABLE weir_views) SELECT * FROM t WHERE id = 1"
	for sql, want := range map[string]string{
		"SELECT * FROM t, weir_views":           "0A000 this statement needs a session 0",
		"EXPLAIN ANALYZE SELECT * FROM t":       "0A000 this statement needs a session 0",
		lookup:                                  "0A000 this statement needs a session 0",
		"INSERT INTO t VALUES (1)":              "25006 INSERT is not a query 0",
		"INSERT INTO t VALUES (1) RETURNING id": "25006 INSERT is not a query 0",
		"SET timezone = 'UTC'":                  "25006 SET is not a query 0",
		"BEGIN":                                 "25006 BEGIN is not a query 0",
		"SELECT * FROM nothing":                 `42P01 relation "nothing" does not exist 15`,
		"SELECT b FROM t":                       `42703 column "b" does not exist 8`,
		"SELECT b FROM weir_views":              `42P01 relation "weir_views" does not exist 15`,
	} {
		_, e := n.tried(t, sql)
		if got := fmt.Sprint(e.SQLState, " ", e.Message, " ", e.Position); got != want {
			t.Errorf("%s: %s, want %s", sql, got, want)
		}
	}
	if got = n.ask(t, "SELECT count(*) FROM t"); *got.Rows[0][0] != "0" {
		t.Error("a row came in")
	}
}
