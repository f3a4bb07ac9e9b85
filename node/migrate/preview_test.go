package migrate_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/httpapi"
	"weir/node/migrate"
	"weir/node/nodetest"
)

func (n *network) as(role string) *client.Client {
	secret, _, err := authn.CreateToken(n.node.Home, authn.Token{Role: role})
	c := must(client.New(must(n.node.URL(), err)(n.T)))(n.T)
	must(0, c.Authorize(secret))(n.T)
	n.Cleanup(c.Close)
	return c
}

func summary(p *api.Preview) (out string) {
	for _, d := range p.Relations {
		out += d.Name + " " + d.Change
		for _, t := range d.Totals {
			out += " " + line([]*string{t.Before, t.After})
		}
		out += "; "
	}
	return out
}

func TestPreviewRevealsOnlyWhatTheCallerCanReadToday(t *testing.T) {
	n := start(t)
	n.exec(`CREATE DOMAIN amount AS int; CREATE STREAM events (k int);
		REVOKE SELECT ON events FROM PUBLIC; CREATE TABLE open (k int PRIMARY KEY);
		CREATE TABLE secret (k int PRIMARY KEY, pay amount);
		CREATE PROCEDURE raise_pay() SECURITY DEFINER LANGUAGE sql AS 'UPDATE secret SET pay = pay + 1';
		CREATE TABLE own (who text, pay int); ALTER TABLE own ENABLE ROW LEVEL SECURITY;
		CREATE POLICY p ON own USING (who = current_user); REVOKE SELECT ON secret FROM PUBLIC;
		CREATE VIEW keys AS SELECT k FROM secret; CREATE MATERIALIZED VIEW chosen AS TABLE open;
		CREATE MATERIALIZED VIEW payroll AS SELECT sum(pay) FROM chosen JOIN secret USING (k);
		CREATE MATERIALIZED VIEW closed AS SELECT k FROM secret;
		GRANT SELECT ON open, own, keys, chosen, payroll TO alice`)
	n.exec("INSERT INTO open VALUES (1), (2); INSERT INTO secret VALUES (1, 70), (2, 80)")
	alice := n.as("alice")
	preview := func(text string) (*api.Preview, error) {
		r := api.PreviewRequest{SQL: text}
		r.Role = "weir"
		return alice.Preview(t.Context(), r)
	}
	for _, text := range []string{
		"CREATE MATERIALIZED VIEW x AS TABLE secret",
		"GRANT SELECT ON secret TO alice; CREATE VIEW x AS TABLE secret",
		"CREATE MATERIALIZED VIEW x AS TABLE own",
		"CREATE VIEW x AS TABLE keys",
		"CREATE VIEW x AS TABLE payroll_errors",
		"INSERT INTO open SELECT pay FROM secret",
		"CREATE TABLE x AS SELECT (SELECT max(pay) FROM secret)",
		"ALTER TABLE secret ADD CHECK (pay < 75)",
		"CREATE INDEX ON secret (pay)",
		"CREATE UNIQUE INDEX ON secret ((pay / 75))",
		"ALTER DOMAIN amount ADD CHECK (VALUE < 75)",
		"INSERT INTO open SELECT k + 2 FROM keys",
		"INSERT INTO open SELECT count(*) FROM events",
		"INSERT INTO secret VALUES (3, 0)",
		"DO 'BEGIN PERFORM 1 / (pay - 70) FROM secret; EXCEPTION WHEN OTHERS THEN END'",
		"CALL raise_pay()",
		"ALTER TABLE open ADD FOREIGN KEY (k) REFERENCES secret",
		"CREATE FUNCTION f() RETURNS SETOF int LANGUAGE sql AS 'SELECT pay FROM secret';" +
			"INSERT INTO open SELECT * FROM f()",
	} {
		_, err := preview(text)
		refused(t, err, "42501", "cannot read all of its rows")
	}
	// With one chosen row, the sum would be one person's pay.
	for text, want := range map[string]string{
		"CREATE OR REPLACE MATERIALIZED VIEW chosen AS SELECT * FROM open WHERE k = 1": "public.chosen " +
			"changed; public.payroll hidden; ",
		"DELETE FROM open WHERE k = 2": "public.open changed; public.chosen changed; " +
			"public.payroll hidden; ",
		"CREATE OR REPLACE MATERIALIZED VIEW closed AS SELECT -k AS k FROM open": "public.closed " +
			"hidden; ",
		"DROP TABLE own": "public.own hidden; ",
		"ALTER TABLE own DISABLE ROW LEVEL SECURITY": "public.own hidden; ",
		"DO 'BEGIN INSERT INTO open VALUES (3); END'": "public.open changed; public.chosen changed; " +
			"public.payroll hidden; ",
	} {
		if got := summary(must(preview(text))(t)); got != want {
			t.Errorf("%s: %s", text, got)
		}
	}
	for _, more := range []string{
		"ALTER TABLE secret ADD CHECK (pay < 75);", "CREATE UNIQUE INDEX i ON secret ((pay / 75));",
	} {
		a := application(strings.Join(n.pull(), "") + more)
		a.Role = "weir"
		_, err := alice.Plan(t.Context(), a)
		refused(t, err, "42501", "cannot read all of its rows")
	}
}

// TestPreviewOfExpiredRowsUnderLoad needs the operator state of the real view, which is partly on
// disk, while blocks change it.
func TestPreviewOfErasedRowsUnderLoad(t *testing.T) {
	often := func(g *auth.Genesis) { g.Parameters.CheckpointBlocks = 4 }
	n := connect(t, nodetest.StartSmall(t, 1, often))
	app := func(formula string) api.Application {
		return application("CREATE STREAM s (k int, a int);" +
			"CREATE MATERIALIZED VIEW v AS SELECT k, " + formula + " AS eur FROM s GROUP BY k;" +
			"CREATE MATERIALIZED VIEW total AS SELECT sum(eur) AS eur FROM v")
	}
	n.apply(app("2 * sum(a)"))
	for i := range 3 {
		n.exec(fmt.Sprintf("INSERT INTO s SELECT g + %d, 1 FROM generate_series(1, 8000) g", i*8000))
	}
	n.expire("s")
	for range 12 { // checkpoints, after which state can be evicted
		n.exec("INSERT INTO s VALUES (1, 0)")
	}
	var load sync.WaitGroup
	load.Go(func() {
		for i := range 20 {
			if _, err := n.conn.Exec(t.Context(), "INSERT INTO s VALUES ($1, 0)", 1+i*997); err != nil {
				t.Error(err)
			}
		}
	})
	const want = "public.v changed 48000|72000; public.total changed 48000|72000; "
	for range 3 {
		p, err := n.client.Preview(t.Context(), api.PreviewRequest{Application: app("3 * sum(a)")})
		if err != nil || summary(p) != want || p.Relations[0].Updated != 24000 ||
			len(p.Relations[0].Rows) != migrate.DefaultPreviewRows {
			t.Errorf("%+v, %v", p, err)
		}
	}
	load.Wait()
	n.gives("TABLE total", "48000")
	if s := n.plan(app("max(a)::bigint")).Statements[0]; !strings.Contains(s.SQL, "FROM RETAINED") ||
		s.Loses == "" {
		t.Errorf("%+v", s)
	}
	if s := n.apply(app("3 * sum(a)")); s[0].Loses != "" {
		t.Errorf("%+v", s)
	}
	n.gives("TABLE total", "72000")
}

func TestPreviewLeavesNoTrace(t *testing.T) {
	n := start(t)
	n.exec("CREATE STREAM s (a int); CREATE MATERIALIZED VIEW v AS SELECT sum(100 / a) FROM s")
	n.exec("INSERT INTO s VALUES (1)")
	r := api.PreviewRequest{SQL: "CREATE TABLE t AS SELECT 5 AS a", Limit: migrate.MaxPreviewRows}
	if got := summary(must(n.client.Preview(t.Context(), r))(t)); got != "public.t created NULL|5; " {
		t.Error(got)
	}
	n.exec("CREATE TABLE t AS SELECT 6 AS a")
	n.gives("SELECT sum(a) FROM t", "6")
	r.SQL = "CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT sum(100 / (a - 1)) FROM s"
	d := must(n.client.Preview(t.Context(), r))(t).Relations[0]
	if !strings.Contains(d.Reason, "1 after") {
		t.Errorf("the row that would fail is not reported: %+v", d)
	}
	n.gives("TABLE v", "100")
	r.Limit++
	_, err := n.client.Preview(t.Context(), r)
	refused(t, err, "22023", "at most 10000 rows")
}

func TestPreviewLeavesOutAHiddenKey(t *testing.T) {
	n := start(t)
	n.exec("CREATE TABLE t (a int)")
	r := api.PreviewRequest{SQL: "INSERT INTO t VALUES (7)", Limit: 1}
	row := must(n.client.Preview(t.Context(), r))(t).Relations[0].Rows[0].After
	if len(row) != 1 || *row[0] != "7" {
		t.Errorf("the new row has %d cells", len(row))
	}
}

func TestPreviewShowsAViewThatARevokeSuspends(t *testing.T) {
	n := start(t)
	n.exec("CREATE TABLE t (a int); CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t;" +
		"GRANT SELECT ON t TO PUBLIC; ALTER MATERIALIZED VIEW v OWNER TO alice")
	r := api.PreviewRequest{SQL: "REVOKE SELECT ON t FROM PUBLIC"}
	if got := summary(must(n.client.Preview(t.Context(), r))(t)); got != "public.v suspended; " {
		t.Error(got)
	}
}

func TestSizeOfAnApplicationIsLimited(t *testing.T) {
	n := start(t)
	const head, tail = `{"files": [{"path": "a.sql", "text": "CREATE TABLE t (a int)"}]`, "}"
	for extra, want := range []int{http.StatusOK, http.StatusRequestEntityTooLarge} {
		body := head + strings.Repeat(" ", httpapi.MaxApplicationBytes-len(head+tail)+extra) + tail
		res := must(http.Post(n.node.URL()+api.PathPlan, "application/json", strings.NewReader(body)))(t)
		if res.Body.Close(); res.StatusCode != want {
			t.Errorf("%d bytes: status %d", len(body), res.StatusCode)
		}
	}
}
