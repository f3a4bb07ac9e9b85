package abcisim

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app/rules"
	"weir/stream/catalog"
)

// arguments are those of a command, from name=value.
func arguments(list ...string) (out []datadriven.CmdArg) {
	for _, a := range list {
		name, val, _ := strings.Cut(a, "=")
		out = append(out, datadriven.CmdArg{Key: name, Vals: []string{val}})
	}
	return out
}

// withViews has a table with rows, and two views.
func withViews(t *testing.T, more ...string) *script {
	x := restarting(t, rules.Newest, arguments(more...)...)
	x.stores(`CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
		CREATE MATERIALIZED VIEW v AS SELECT id, n FROM t;
		CREATE MATERIALIZED VIEW w AS SELECT n, count(*) AS c FROM v GROUP BY n`, "ok")
	x.staysLive()
	return x
}

// staysLive lets views be filled while the second node restarts, and wants all of them live.
func (x *script) staysLive() {
	x.t.Helper()
	for range 6 {
		x.stores("", "")
	}
	snap := x.nodes[0].app.Snapshot()
	for _, r := range snap.Catalog.All() {
		if st, _ := snap.Status(r.ID); st.State != catalog.Live {
			x.t.Fatal(x.status())
		}
	}
}

// TestDefinitionsBesideRows: these bodies stopped all validators, lost an index or a view, or gave
// a view rows twice.
func TestDefinitionsBesideRows(t *testing.T) {
	const insert = "; INSERT INTO t VALUES (7, 7)"
	for _, c := range []struct{ body, makes string }{
		{"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n + 1 AS n FROM t" + insert, ""},
		{"CREATE INDEX i ON t (n)" + insert, "DROP INDEX i"},
		{"CREATE INDEX i ON t (n); ALTER INDEX i RENAME TO j" + insert, "DROP INDEX j"},
		{"ALTER TABLE t ADD UNIQUE (n); TRUNCATE t" + insert, ""},
		{
			"CREATE MATERIALIZED VIEW y AS SELECT id FROM t; ALTER MATERIALIZED VIEW y RENAME TO z" + insert,
			"DROP MATERIALIZED VIEW z",
		},
		{"CREATE MATERIALIZED VIEW y AS SELECT id FROM t; TRUNCATE t", ""},
		{"CREATE TABLE k AS SELECT * FROM t; CREATE MATERIALIZED VIEW y AS SELECT count(*) FROM k", ""},
	} {
		t.Run(c.body, func(t *testing.T) {
			x := withViews(t)
			if got := x.exec(c.body, true); strings.Contains(got, "ERROR") {
				t.Fatal(got)
			}
			x.staysLive()
			if c.makes != "" {
				x.stores(c.makes, "ok")
			}
		})
	}
}
