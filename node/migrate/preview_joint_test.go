package migrate_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/node/nodetest"
)

// consortium is a network in which weir can act alone for the joint role j of weir and beta.
type consortium struct {
	*network
	admins map[string]*client.Signer
}

func startConsortium(t *testing.T) consortium {
	key := must(client.GenerateKey("admin"))(t)
	n := connect(t, nodetest.StartWithTokens(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
	}))
	n.client = n.as("weir")
	c := n.withBeta(key)
	c.sign("weir", "CALL propose('CREATE ROLE j JOINT (weir, beta) WITH (approvals = 1)')")
	c.sign("beta", "CALL vote(2, true)")
	return c
}

// withBeta admits the organisation beta. key is an admin key of weir.
func (n *network) withBeta(key *client.Key) consortium {
	t, c := n.T, consortium{n, map[string]*client.Signer{}}
	c.admins["weir"] = must(n.client.NewSigner(t.Context(), key, "weir"))(t)
	key = must(client.GenerateKey("beta"))(t)
	public := auth.Key(key.Public())
	c.sign("weir", fmt.Sprintf("CALL propose($$CREATE ROLE beta ADMIN '%x'$$)", public[:]))
	c.admins["beta"] = must(n.client.NewSigner(t.Context(), key, "beta"))(t)
	return c
}

// approve runs a script of any joint role, with the vote of beta if it needs that.
func (c consortium) approve(role, script string) {
	c.Helper()
	c.sign("weir", "CALL propose($p$"+script+"$p$, role => "+sqlquote.Literal(role)+")")
	for _, id := range lines(c.query("SELECT id FROM weir_proposals WHERE state = 'open'").Rows) {
		c.sign("beta", "CALL vote("+id+", true)")
	}
	c.exec("SELECT") // waits for the views
}

func (c consortium) sign(org, statement string) {
	c.Helper()
	must(c.admins[org].Exec(c.Context(), statement))(c.T)
}

// agree runs a script.
func (c consortium) agree(script string) {
	c.Helper()
	c.approve("j", script)
}

// schedule approves a script for a later time, and returns its number.
func (c consortium) schedule(script, delay string) (id int64) {
	c.Helper()
	c.sign("weir", "CALL propose($p$"+script+"$p$, role => 'j', at => now() + interval '"+delay+"')")
	must(fmt.Sscan(line(c.query("SELECT max(id) FROM weir_proposals").Rows[0]), &id))(c.T)
	return id
}

func scriptOfJ(text string) api.PreviewRequest {
	return api.PreviewRequest{SQL: text, Application: api.Application{Role: "j"}}
}

func TestPlanTakesTurnsBetweenJointAndOwnSchemas(t *testing.T) {
	c := startConsortium(t)
	c.network.approve = c.approve
	c.exec("CREATE SCHEMA own; CREATE TABLE own.usage (n int)") // which j cannot read
	folder := application(`CREATE SCHEMA own; CREATE TABLE own.usage (n int);
		CREATE MATERIALIZED VIEW own.used AS SELECT sum(n) AS n FROM usage;
		CREATE SCHEMA j AUTHORIZATION j; CREATE TABLE j.tariff (eur int);
		CREATE MATERIALIZED VIEW j.bill AS SELECT max(eur) AS eur FROM tariff;
		GRANT SELECT ON j.bill TO weir; GRANT INSERT ON j.tariff TO weir;
		CREATE MATERIALIZED VIEW own.gross AS SELECT n * eur AS eur FROM j.bill, used`)
	if p := c.plan(folder); len(p.Approvals) > 0 || !p.Statements[len(p.Statements)-1].Deferred {
		t.Errorf("the organisation's schema does not come first: %+v", p)
	}
	c.apply(folder)
	c.exec("INSERT INTO own.usage VALUES (7); INSERT INTO j.tariff VALUES (6)")
	c.gives("SELECT eur FROM own.gross", "42")
	c.gives("SELECT matviewname, matviewowner FROM pg_matviews", "bill|j", "gross|weir", "used|weir")
}

func TestPlanDropsTheJointViewsInItsWay(t *testing.T) {
	c := startConsortium(t)
	c.network.approve = c.approve
	const folder = `CREATE SCHEMA j AUTHORIZATION j; CREATE TABLE j.tariff (eur int);
		CREATE VIEW j.dearest AS SELECT max(eur) AS eur FROM tariff`
	c.apply(application(folder))
	c.apply(application(strings.Replace(folder, "int", "bigint", 1)))
	c.gives("SELECT pg_typeof(eur) FROM j.dearest", "bigint")
}

func TestPreviewListsAllThatAScriptChangesAndUses(t *testing.T) {
	c := startConsortium(t)
	const twin = "bet\u0430"
	c.exec("CREATE SCHEMA " + twin + "; CREATE TABLE " + twin + ".t (n int);" +
		"GRANT SELECT ON " + twin + ".t TO j")
	c.agree(`CREATE STREAM journal (eur int) WITH (corrections = true); CREATE SEQUENCE invoices;
		CREATE TABLE t (id serial, n int); CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t`)
	c.agree("DO 'BEGIN INSERT INTO journal VALUES (5); END'")
	for script, want := range map[string]string{
		"ERASE FROM journal WHERE weir_offset = 0":             "weir_offset from 0 to 0 are erased",
		"ALTER SEQUENCE invoices RESTART 500":                  "invoices sequence next value: 1 -> 500",
		"SELECT setval('t_id_seq', 7)":                         "next value: 1 -> 8",
		"DO 'BEGIN INSERT INTO journal VALUES (6); END'":       "j.journal changed 5|11",
		"DELETE FROM journal WHERE eur = 5":                    "j.journal changed 5|0",
		"GRANT INSERT ON journal TO beta":                      "GRANT INSERT ON j.journal TO beta",
		"ALTER ROLE j JOINT (weir, beta) WITH (approvals = 2)": "approvals = 2",
		"INSERT INTO t (n) TABLE " + twin + ".t":               `{"bet\u0430".t table weir true}`,
	} {
		p := must(c.client.Preview(t.Context(), scriptOfJ(script)))(t)
		got := fmt.Sprint(summary(p), p.Definitions, p.Effects, p.Uses)
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s", script, got)
		}
	}

	id := c.schedule("INSERT INTO t (n) TABLE v", "1 day")
	uses := must(c.client.Preview(t.Context(), api.PreviewRequest{Proposal: id, UsesOnly: true}))(t)
	if got := fmt.Sprint(uses.Uses); !strings.Contains(got, "{j.v materialized view j false}") {
		t.Error(got)
	}
	const change = "CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT sum(n + 1) FROM t"
	want := []api.Lapse{{Proposal: id, Cause: `materialized view "j.v" has been changed`}}
	p := must(c.client.Preview(t.Context(), scriptOfJ(change)))(t)
	if !reflect.DeepEqual(p.Cancels, want) {
		t.Errorf("the preview cancels %v", p.Cancels)
	}
	a := application(strings.Replace(strings.Join(c.pull(), ""), "sum(", "max(", 1))
	if a.Role = "j"; !reflect.DeepEqual(c.plan(a).Cancels, want) {
		t.Errorf("the plan is %+v", c.plan(a))
	}
	c.agree(change)
	_, err := c.client.Preview(t.Context(), api.PreviewRequest{Proposal: id})
	refused(t, err, "55000", want[0].Cause)
}

func TestOwnerReadsViewThatAScriptHasSevered(t *testing.T) {
	c := startConsortium(t)
	c.agree(`CREATE TYPE plug AS ENUM ('ac'); CREATE TYPE pair AS (p plug);
		CREATE STREAM s (plug plug, eur int); GRANT INSERT ON s TO weir`)
	c.exec("INSERT INTO j.s VALUES ('ac', 2), ('ac', 0)")
	c.exec(`CREATE MATERIALIZED VIEW totals AS SELECT plug, array_agg(plug) AS plugs,
			ROW(plug)::j.pair AS pair, sum(eur) FROM j.s GROUP BY plug;
		CREATE MATERIALIZED VIEW failing AS SELECT 14 / eur AS n FROM j.s`)
	const script = "DROP STREAM s; DROP TYPE pair; DROP TYPE plug"
	p := must(c.client.Preview(t.Context(), scriptOfJ(script)))(t)
	if got := summary(p); got != "weir.totals suspended; weir.failing suspended; " {
		t.Errorf("the preview has %s", got)
	}
	c.agree(script)
	c.exec("SET weir.read_suspended = on")
	var got string
	const kept = "SELECT concat_ws(' ', t, n) FROM totals t, failing WHERE plug = 'ac'"
	if err := c.conn.QueryRow(t.Context(), kept).Scan(&got); got != `(ac,"{ac,ac}","(ac)",2) 7` {
		t.Errorf("the views have %s, %v", got, err)
	}
	// A dump restores the definition.
	must(0, c.conn.QueryRow(t.Context(), "SELECT pg_get_viewdef('totals')").Scan(&got))(t)
	c.exec("CREATE MATERIALIZED VIEW restored AS " + got)
}

func TestPreviewShowsWhyAScheduledScriptFails(t *testing.T) {
	c := startConsortium(t)
	c.agree("CREATE TABLE t (n int); GRANT INSERT ON t TO weir")
	id := c.schedule("CALL repeat_every('1 second'); UPDATE t SET n = 1 / n", "1 second")
	c.exec("INSERT INTO j.t VALUES (0)")
	for len(c.query("SELECT FROM weir_proposals WHERE code = '22012'").Rows) == 0 {
		time.Sleep(50 * time.Millisecond)
		c.exec("INSERT INTO j.t VALUES (1)") // a block
	}
	_, err := c.client.Preview(t.Context(), api.PreviewRequest{Proposal: id})
	refused(t, err, "22012", "division by zero")
}

// startBilling returns a consortium whose members each read only their own rows.
func startBilling(t *testing.T) consortium {
	c := startConsortium(t)
	c.agree(`CREATE STREAM trips (org text, at timestamptz, km int, WATERMARK FOR at AS at);
		CREATE TABLE rates (org text PRIMARY KEY, code int UNIQUE, eur int); CREATE TABLE notes (t text);
		CREATE INDEX ON rates (eur); INSERT INTO rates VALUES ('beta', 1, 2), ('weir', 2, 3);
		CREATE MATERIALIZED VIEW due AS SELECT org, window_start AS day, sum(km * eur) AS eur
			FROM TUMBLE(trips, at, INTERVAL '1 day') JOIN rates USING (org) GROUP BY 1, 2;
		CREATE VIEW total AS SELECT sum(eur) AS eur FROM due;
		GRANT INSERT ON trips TO weir;
		ALTER TABLE trips ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON trips USING (org = current_user);
		CREATE POLICY w ON trips FOR INSERT WITH CHECK (true);
		ALTER TABLE rates ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON rates USING (org = current_user);
		ALTER TABLE due ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON due USING (org = current_user);
		CALL create_closing_view('bills', 'due', 'day')`)
	c.exec("INSERT INTO j.trips VALUES ('beta', '2026-01-01', 10), ('beta', '2026-01-02', 100)")
	return c
}

func TestMemberPreviewsItsOwnRows(t *testing.T) {
	c := startBilling(t)
	const formula = `CREATE OR REPLACE MATERIALIZED VIEW due %s AS SELECT org, window_start AS day,
		sum(km * eur + 1) AS eur FROM TUMBLE(trips, at, INTERVAL '1 day') JOIN rates USING (org)
		GROUP BY 1, 2`
	const final = `CREATE MATERIALIZED VIEW x AS SELECT window_start, sum(km)
		FROM TUMBLE(trips, at, INTERVAL '1 day') GROUP BY window_start, window_end EMIT ON WINDOW CLOSE;`
	scripts := [][2]string{
		{fmt.Sprintf(formula, ""), "j.due changed 220|222"},
		{fmt.Sprintf(formula, "FROM WINDOW day = '2026-01-02'"), "j.due changed 220|221"},
		{"UPDATE rates SET eur = 5 WHERE code = 1", "j.total changed 220|550"},
		{"DELETE FROM rates WHERE eur = 2", "j.rates changed 1|0 2|0"},
		{"UPDATE rates SET eur = 5 WHERE org = 'weir'", "j.rates hidden"},
		{"CALL close_period('bills', '2026-01-01')", "j.bills_closed changed 0|20"},
		// These try to get at the others' rows.
		{"INSERT INTO notes SELECT sum(km)::text FROM trips", "j.notes changed"},
		{"CREATE TABLE x AS SELECT sum(eur) FROM due", "j.x created NULL|220"},
		{"CREATE MATERIALIZED VIEW x AS SELECT count(*) FROM trips", "j.x created NULL|2"},
		{final + "CREATE TABLE y AS TABLE x", "j.x created NULL|110; j.y created NULL|110"},
		{`CREATE MATERIALIZED VIEW x AS SELECT window_start, sum(km) FROM
			SESSION(trips, at, INTERVAL '1 hour', org) GROUP BY org, window_start, window_end
			EMIT ON WINDOW CLOSE`, "j.x created NULL|110"},
		{`CREATE MATERIALIZED VIEW x WITH (allowed_lateness = '1 day') AS SELECT window_start, sum(km)
			FROM TUMBLE(trips, at, INTERVAL '1 day') GROUP BY window_start, window_end`, "NULL|110"},
		{`CREATE MATERIALIZED VIEW x AS SELECT a.km FROM trips a
			ASOF JOIN trips b ON a.org = b.org AND a.at >= b.at`, "j.x created NULL|110"},
		{"ALTER TABLE due DISABLE ROW LEVEL SECURITY", "j.due hidden"},
		{"INSERT INTO rates VALUES ('gamma', 3, 1)", "j.rates changed 1|4 2|3"},
		{"ALTER TABLE rates ADD CHECK (eur < 100)", ""},
		{"INSERT INTO notes SELECT 1 / (count(*) - 2) FROM trips", "division by zero"},
		{"DO 'BEGIN RAISE ''%'', (SELECT max(eur) FROM due); END'", "200"},
	}
	beta := c.as("beta")
	preview := func(script string) (text string, whole *api.Preview) {
		p, err := beta.Preview(t.Context(), scriptOfJ(script))
		if err != nil {
			return err.Error(), nil
		}
		p.Height = 0
		for i, d := range p.Relations {
			if d.Name == "j.bills_periods" {
				p.Relations[i].Rows = nil // they have the time, and the second total is the height
				p.Relations[i].Totals = slices.Delete(d.Totals, 1, 2)
			}
		}
		return summary(p), p
	}
	var texts []string
	var previews []*api.Preview
	for _, s := range scripts {
		text, p := preview(s[0])
		if !strings.Contains(text, s[1]) || p != nil && p.Partial == nil {
			t.Errorf("%s: %s\n%+v", s[0], text, p)
		}
		texts, previews = append(texts, text), append(previews, p)
	}
	c.agree("INSERT INTO rates VALUES ('gamma', 3, 700)")
	c.exec("INSERT INTO j.trips VALUES ('weir', '2026-01-02', 7), ('gamma', '2026-03-01', 9)")
	for i, s := range scripts {
		if text, p := preview(s[0]); text != texts[i] || !reflect.DeepEqual(p, previews[i]) {
			t.Errorf("%s depends on hidden rows: %s\n%+v", s[0], text, p)
		}
	}
	r := api.PreviewRequest{Proposal: c.schedule(scripts[0][0], "1 day")}
	if got := summary(must(beta.Preview(t.Context(), r))(t)); got != texts[0] {
		t.Error(got)
	}
}
