package migrate_test

import (
	"encoding/base64"
	"os"
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client/api"
)

func (n *network) pull() (texts []string) {
	for _, o := range must(n.client.Definitions(n.Context()))(n.T).Objects {
		texts = append(texts, o.SQL)
	}
	slices.Sort(texts)
	return texts
}

// TestPulledDefinitionsRecreateTheNetwork also shows that the folder of an application that was
// made by hand has no difference to it, and that every part can be removed again.
func TestPulledDefinitionsRecreateTheNetwork(t *testing.T) {
	text := string(must(os.ReadFile("testdata/everything.sql"))(t))
	byHand, applied := start(t), start(t)
	for statement := range strings.SplitSeq(text, ";\n") {
		byHand.exec(statement)
	}
	pulled := byHand.pull()
	for _, a := range []api.Application{application(text), application(pulled...)} {
		if p := byHand.plan(a); len(p.Statements) > 0 {
			t.Errorf("the plan is not empty: %+v", p.Statements)
		}
	}
	applied.apply(application(pulled...))
	if got := applied.pull(); !slices.Equal(got, pulled) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, ""), strings.Join(pulled, ""))
	}
	const golden = "testdata/everything.pulled.sql"
	if *rewrite {
		must(0, os.WriteFile(golden, []byte(strings.Join(pulled, "\n")), 0o644))(t)
	}
	if want := string(must(os.ReadFile(golden))(t)); strings.Join(pulled, "\n") != want {
		t.Errorf("%s is out of date: run go test -rewrite", golden)
	}
	bare := application("CREATE SCHEMA shop; CREATE TABLE shop.orders (id int PRIMARY KEY);" +
		"CREATE TABLE customers (id int PRIMARY KEY)")
	applied.apply(bare)
	applied.apply(application(text))
}

func TestLossesAreNamed(t *testing.T) {
	n := start(t)
	const base = "CREATE TABLE t (id int PRIMARY KEY, x numeric(8,4)) WITH (history = true);" +
		"GRANT SELECT ON t TO alice; CREATE TABLE u (y numeric(8,4));" +
		"CREATE STREAM s (a int) WITH (retention = '2 days');" +
		"CREATE MATERIALIZED VIEW v AS SELECT sum(a) AS total FROM s;"
	n.apply(application(base))
	for _, c := range []struct{ old, now, loses string }{
		{", x numeric(8,4)", "", "the values of public.t.x"},
		{"x numeric", "renamed numeric", "the values of public.t.x"},
		{"CREATE TABLE u (y numeric(8,4));", "", "the rows of public.u"},
		{"y numeric(8,4)", "y numeric(8,2)", "what numeric(8,2) cannot hold"},
		{"y numeric(8,4)", "y numeric(12,6)", ""},
		{" WITH (history = true)", "", "the history of public.t"},
		{"2 days", "1 day", "the rows of public.s that exceed"},
		{"2 days", "3 days", ""},
		{"GRANT SELECT ON t TO alice;", "", ""},
		{"VIEW v", "VIEW w", "what public.v has computed"},
		{"sum(a)", "2 * sum(a)", ""},
	} {
		p, loses := n.plan(application(strings.Replace(base, c.old, c.now, 1))), ""
		for _, s := range p.Statements {
			loses += s.Loses
		}
		if len(p.Statements) == 0 || !strings.HasPrefix(loses, c.loses) || c.loses == "" && loses != "" {
			t.Errorf("%q for %q: %+v", c.now, c.old, p.Statements)
		}
	}
}

func TestRenamesKeepRowsAndAreRolledBack(t *testing.T) {
	n := start(t)
	const old = "CREATE TYPE tier AS ENUM ('free', 'paid');" +
		"CREATE TABLE account (id serial PRIMARY KEY, tier tier, eur int CHECK (eur > 0));"
	n.apply(application(old))
	n.exec("INSERT INTO account (tier, eur) VALUES ('paid', 7)")
	renamed := application(strings.NewReplacer("account", "customer", "eur", "cents", "paid", "pro").
		Replace(old))
	renamed.Renames = &api.SourceFile{Text: "ALTER TABLE account RENAME TO customer;" +
		"ALTER TABLE customer RENAME eur TO cents; ALTER TYPE tier RENAME VALUE 'paid' TO 'pro'"}
	for range 2 {
		for _, s := range n.apply(renamed) {
			if !strings.Contains(s.SQL, "RENAME") {
				t.Error(s.SQL)
			}
		}
		n.gives("SELECT tier, cents FROM customer", "pro|7")
		n.apply(application(old))
		n.gives("SELECT tier, eur FROM account", "paid|7")
	}
}

func TestMistakesNameTheirPlace(t *testing.T) {
	n := start(t)
	n.exec("CREATE SCHEMA other; CREATE TABLE other.t (a int); CREATE TABLE kept (a int)")
	n.exec("INSERT INTO kept VALUES (NULL)")
	for _, c := range []struct{ text, state, part string }{
		{"CREATE VIEW w AS TABLE v;\n-- why\n\nCREATE VIEW v AS TABLE gone", "42P01", "0.sql:4"},
		{"CREATE TABLE a (x int);\nCREATE TABLE a (y int)", "42P07", "0.sql:2"},
		{"CREATE TABLE a (x int);\n\nCREATE TABEL b", "42601", "0.sql:3"},
		{"CREATE TABLE a (x int); INSERT INTO a VALUES (1)", "0A000", "INSERT cannot be part"},
		{"CREATE TABLE a (x int); GRANT INSERT ON other.t TO PUBLIC", "42809", "does not define other.t"},
		{"-- nothing yet", "22023", "define nothing"},
		{"CREATE TABLE kept (a int NOT NULL)", "23502", "SET NOT NULL"},
		{"CREATE TABLE kept (a int); GRANT INSERT ON kept TO nobody", "28000", "nobody"},
	} {
		_, err := n.client.Plan(t.Context(), application(c.text))
		refused(t, err, c.state, c.part)
	}
}

func TestPlanNamesWorkViewsAndFeeds(t *testing.T) {
	n := start(t)
	const app = "CREATE TABLE t (k int PRIMARY KEY, a int);" +
		"CREATE MATERIALIZED VIEW v AS SELECT k, a, 2 * a AS b FROM t"
	n.apply(application(app))
	n.exec("INSERT INTO t SELECT g, g FROM generate_series(1, 50) g")
	n.exec("CREATE SCHEMA other; CREATE MATERIALIZED VIEW other.w AS SELECT sum(b) FROM v")
	p := n.plan(application(strings.Replace(app, "2 * a", "3 * a", 1)))
	if !slices.Equal(p.Statements[0].Rebuilds, []api.Rebuild{{Name: "public.v", Rows: 50}}) ||
		len(p.Affected) != 2 || p.Affected[0].Stops || p.Affected[1].Name != "other.w" {
		t.Errorf("%+v", p)
	}
	if p = n.plan(application(strings.Replace(app, "k, a,", "k,", 1))); !p.Affected[0].Stops {
		t.Errorf("%+v", p)
	}
	// Another schema's view is never dropped to make way.
	_, err := n.client.Plan(t.Context(), application("CREATE TABLE t (k int PRIMARY KEY, a int)"))
	refused(t, err, "2BP01", "DROP MATERIALIZED VIEW public.v")
}

func TestNewFormulaCanLeaveEarlierPeriods(t *testing.T) {
	n := start(t)
	app := func(clause, rate string) api.Application {
		return application("CREATE TABLE t (month date, kwh int); CREATE MATERIALIZED VIEW v " + clause +
			" AS SELECT month, " + rate + " * sum(kwh) AS eur FROM t GROUP BY 1")
	}
	n.apply(app("", "2"))
	n.exec("INSERT INTO t VALUES ('2026-01-01', 1), ('2026-02-01', 1)")
	n.apply(app("FROM WINDOW month = '2026-02-01'", "3"))
	n.gives("TABLE v", "2026-01-01|2", "2026-02-01|3")
	rename := api.PreviewRequest{SQL: "ALTER MATERIALIZED VIEW v RENAME TO w"}
	if d := must(n.client.Preview(t.Context(), rename))(t).Definitions; len(d) != 1 ||
		!strings.Contains(d[0].After, "2 * sum(kwh)") || !strings.Contains(d[0].After, "FROM WINDOW") {
		t.Errorf("the preview omits the earlier query: %+v", d)
	}
	if s := n.apply(app("", "4")); !strings.Contains(s[0].Loses, "earlier formulas") {
		t.Errorf("%+v", s)
	}
}

// A view that is dropped and created again has its new formula in all periods.
func TestPlanKeepsEarlierPeriodsOrSaysSo(t *testing.T) {
	n := start(t)
	app := func(kwh, clause, list string) api.Application {
		return application("CREATE TABLE t (month date, kwh " + kwh + "); CREATE MATERIALIZED VIEW v " +
			clause + " AS SELECT month, " + list + " FROM t GROUP BY 1")
	}
	const clause = "FROM WINDOW month = '2026-02-01'"
	n.apply(app("int", "", "2 * sum(kwh) AS eur, count(*) AS n"))
	_, err := n.client.Plan(t.Context(), app("int", clause, "3 * sum(kwh) AS eur"))
	refused(t, err, "42P16", "FROM WINDOW")

	const list = "3 * sum(kwh) AS eur, count(*) AS n"
	n.apply(app("int", clause, list))
	if s := n.plan(app("bigint", "", list)).Statements; !strings.HasPrefix(s[0].SQL, "DROP") ||
		!strings.Contains(s[0].Loses, "earlier formulas") {
		t.Errorf("%+v", s)
	}
}

func TestFolderCarriesItsWebAssembly(t *testing.T) {
	enable := func(g *auth.Genesis) { g.Parameters.Wasm = 1 }
	first, second := start(t, enable), start(t, enable)
	code := must(os.ReadFile("../../stream/wasm/testdata/rust.wasm"))(t)
	first.apply(application(
		"CREATE TABLE t (a int); CREATE MATERIALIZED VIEW v AS SELECT f(a, a) FROM t",
		"CREATE AGGREGATE f(int8, int) RETURNS float8 STRICT LANGUAGE wasm AS '"+
			base64.StdEncoding.EncodeToString(code)+"', 'vwap'"))
	if second.apply(application(first.pull()...)); !slices.Equal(second.pull(), first.pull()) {
		t.Error(second.pull())
	}
}

// TestNamesPreferTheirOwnSchema has definitions before the objects of their schema that they name,
// and after those of the same names in public.
func TestNamesPreferTheirOwnSchema(t *testing.T) {
	n := start(t)
	n.apply(application(`CREATE TABLE sale (n int); CREATE FUNCTION tax(n int) RETURNS int RETURN 1;
		CREATE SCHEMA south; CREATE VIEW south.taxed AS SELECT tax(n) AS n FROM sale;
		CREATE FUNCTION south.sales() RETURNS bigint LANGUAGE sql STABLE
			BEGIN ATOMIC SELECT count(*) FROM sale; END;
		CREATE FUNCTION south.twice() RETURNS trigger LANGUAGE plpgsql
			AS $$ BEGIN NEW.n := 2 * NEW.n; RETURN NEW; END $$;
		CREATE TRIGGER twice BEFORE INSERT ON south.sale FOR EACH ROW WHEN (tax(NEW.n) > abs(1))
			EXECUTE FUNCTION twice();
		CREATE TABLE south.sale (n int); CREATE FUNCTION south.tax(n int) RETURNS int RETURN 7 * n`))
	n.exec("INSERT INTO south.sale VALUES (3)")
	n.gives("SELECT n, south.sales() FROM south.taxed", "42|1")
}
