package migrate_test

import (
	"strings"
	"testing"

	"weir/client/api"
)

const (
	addRow   = "INSERT INTO t DEFAULT VALUES"
	nextID   = addRow + " RETURNING id"
	identity = "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY)"
	serial   = "CREATE TABLE t (id serial)"
	inFives  = "CREATE SEQUENCE t_id_seq INCREMENT 5;" +
		"CREATE TABLE t (id int DEFAULT nextval('t_id_seq')); ALTER SEQUENCE t_id_seq OWNED BY t.id"
	secured   = "CREATE TABLE t (id int); ALTER TABLE t ENABLE ROW LEVEL SECURITY;"
	invoker   = "CREATE VIEW v WITH (security_invoker = true) AS TABLE t"
	two       = "CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 2; END';"
	ofDomain  = "CREATE DOMAIN d AS int DEFAULT f() CHECK (VALUE >= f() - 1); CREATE TABLE t (id d)"
	longTable = "CREATE TABLE customer_subscription_billing_periods_of_the_current_year_only " +
		"(id serial PRIMARY KEY"
)

// Each case applies one folder, adds rows, and applies another. loses is a part of what the second
// must report, or "" if it must report nothing.
func TestChangesAndTheirLosses(t *testing.T) {
	n := start(t)
	for _, c := range []struct{ from, rows, to, loses, write, gives string }{
		{serial, addRow, identity, "", nextID, "2"},
		{serial, "", identity, "", nextID, "1"},
		{serial, "BEGIN;" + addRow + "; COMMIT", identity, "", nextID, "33"}, // after the lease
		{serial, addRow, strings.Replace(identity, "int", "bigint", 1), "", nextID, "2"},
		{identity, addRow, serial, "", nextID, "2"},
		{identity, addRow, "CREATE TABLE t (id bigserial)", "", nextID, "2"},
		{serial, addRow, inFives, "", nextID, "6"},
		{inFives, addRow, serial, "", nextID, "2"},
		{inFives, addRow, identity, "", nextID, "2"},
		{identity, addRow, "CREATE TABLE t (id int)", "position of public.t_id_seq", "", ""},
		{"CREATE TABLE t (id int DEFAULT 1)", addRow, identity, "numbering", "", ""},
		{"CREATE TABLE t (id int)", "", "CREATE TABLE t (id serial)", "", nextID, "1"},
		{identity, addRow, strings.Replace(identity, "ALWAYS", "BY DEFAULT", 1), "", nextID, "2"},
		{identity, addRow, strings.Replace(identity, "TITY", "TITY (INCREMENT 5)", 1), "", nextID, "6"},
		{
			"CREATE TABLE t (id serial)", "SELECT setval('t_id_seq', 2147483647)",
			"CREATE TABLE t (id bigserial)", "", nextID, "2147483648",
		},
		{secured + invoker, "", secured + "CREATE VIEW v AS TABLE t", "privacy of public.v", "", ""},
		{
			secured + invoker, "", strings.Replace(secured, "int", "text", 1) + "CREATE VIEW v AS TABLE t",
			"privacy of public.v", "", "",
		},
		{secured + invoker, "", secured + invoker + " LIMIT 1", "", "", ""},
		{secured + "CREATE POLICY p ON t AS RESTRICTIVE USING (id > 0)", "", secured, "privacy", "", ""},
		{secured + "CREATE POLICY p ON t USING (id > 0)", "", secured, "", "", ""},
		{secured + "ALTER TABLE t FORCE ROW LEVEL SECURITY", "", secured, "privacy", "", ""},
		{
			`CREATE TABLE a (id int PRIMARY KEY, b int); CREATE TABLE b (id int PRIMARY KEY REFERENCES a);
			ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b`, "", identity, "rows of public.a", "", "",
		},
		{
			"CREATE DOMAIN d AS varchar(2); CREATE TABLE t (id d DEFAULT 'a')", addRow,
			"CREATE DOMAIN d AS varchar(5); CREATE TABLE t (id d DEFAULT 'a')", "",
			"UPDATE t SET id = id || 'bcde' RETURNING id", "abcde",
		},
		{
			"CREATE TABLE t (id int, fax text); COMMENT ON COLUMN t.fax IS 'x'", "",
			"CREATE EXTENSION IF NOT EXISTS btree_gist; CREATE TABLE t (id int)", "public.t.fax", "", "",
		},
		{"CREATE FUNCTION f() RETURNS int RETURN 1;" + ofDomain, addRow, two + ofDomain, "", nextID, "2"},
		{longTable + ")", "", longTable + " CHECK (id > 0))", "", "", ""},
	} {
		n.empty()
		if n.apply(application(c.from)); c.rows != "" {
			n.exec(c.rows)
		}
		loses := ""
		for _, s := range n.apply(application(c.to)) {
			loses += s.Loses
		}
		if !strings.Contains(loses, c.loses) || c.loses == "" && loses != "" {
			t.Errorf("%s\nto %s\nloses %q", c.from, c.to, loses)
		}
		if left := n.plan(application(n.pull()...)).Statements; len(left) > 0 {
			t.Errorf("%s\nis pulled with a difference: %+v", c.to, left)
		}
		if got := ""; c.write != "" {
			err := n.conn.QueryRow(t.Context(), "WITH w AS ("+c.write+") SELECT id::text FROM w").Scan(&got)
			if got != c.gives {
				t.Errorf("%s\nthen gives %q, %v", c.to, got, err)
			}
		}
	}
}

func TestPlanKeepsTheFunctionsThatAFolderNames(t *testing.T) {
	n := start(t)
	tax := func(schema, rate string) string {
		return "CREATE OR REPLACE FUNCTION " + schema + ".tax(n int) RETURNS int LANGUAGE plpgsql " +
			"IMMUTABLE AS 'BEGIN RETURN n * " + rate + "; END';"
	}
	n.exec("CREATE SCHEMA north;" + tax("north", "2"))
	n.apply(application("CREATE SCHEMA south;" + tax("south", "2") + `
		CREATE FUNCTION south.code() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN random(); END';
		CREATE DOMAIN south.small AS int DEFAULT tax(1) CHECK (tax(VALUE) < 9);
		CREATE TABLE south.sale (n int CHECK (tax(n) < 9), d small, code text DEFAULT code(),
			fee int DEFAULT tax(2), tax int GENERATED ALWAYS AS (tax(n)) STORED);
		CREATE INDEX ON south.sale (tax(n)); ALTER TABLE south.sale ADD CHECK (tax(n) > 0);
		CREATE POLICY p ON south.sale USING (tax(n) > 0)`))
	n.exec(tax("north", "100"))
	n.exec("INSERT INTO south.sale (n) VALUES (3)")
	n.gives("SELECT d, fee, tax FROM south.sale", "2|4|6")
}

func TestPlanRefusesWhatItCannotDo(t *testing.T) {
	n := start(t)
	const table = "CREATE TABLE t (a int PRIMARY KEY, b int NOT NULL)"
	const rekeyed = "CREATE TABLE t (a int, b int PRIMARY KEY)"
	const view = "; CREATE MATERIALIZED VIEW v AS SELECT a FROM t"
	n.exec(table + "; INSERT INTO t VALUES (1, 2)")
	n.apply(application(rekeyed))
	n.apply(application(table + view))
	n.gives("TABLE t", "1|2")
	_, err := n.client.Plan(t.Context(), application(rekeyed+view))
	refused(t, err, "2BP01", "DROP CONSTRAINT t_pkey")
	n.exec("DROP MATERIALIZED VIEW v")
	_, err = n.client.Plan(t.Context(), application("CREATE EXTENSION nothing;"+table))
	refused(t, err, "0A000", "is not available")
	for renames, exchange := range map[string]bool{
		"a TO x,b TO a,x TO b": true, "a TO x,c TO a,b TO c,x TO b": true,
		"a TO x,x TO a": false, "b TO c,a TO b": false, "a TO x,b TO a": false,
	} {
		a := application(table)
		a.Renames = &api.SourceFile{}
		for r := range strings.SplitSeq(renames, ",") {
			a.Renames.Text += "ALTER TABLE t RENAME " + r + ";"
		}
		if _, err := n.client.Plan(t.Context(), a); exchange {
			refused(t, err, "0A000", "exchange names")
		} else if err != nil {
			t.Errorf("%s: %v", renames, err)
		}
	}
}

func TestPlanAddsToAJointSchema(t *testing.T) {
	c := startConsortium(t)
	p := c.plan(application("CREATE TABLE j.fees (k int PRIMARY KEY)"))
	if p.Role != "j" || len(p.Statements) == 0 || len(p.Approvals) == 0 {
		t.Errorf("%+v", p)
	}
}
