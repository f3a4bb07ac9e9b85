package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/statement"
	"weir/stream/sql"
	"weir/testnet/abcisim"
)

func TestAlterNamesStaleWholeRows(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n int, CONSTRAINT k CHECK (to_jsonb(t) ? 'id'));
		CREATE POLICY p ON t USING (to_jsonb(t) ? 'n');
		CREATE VIEW star AS SELECT *, to_jsonb(ROW(id, n)) FROM t;
		CREATE VIEW v AS SELECT to_jsonb(t) FROM t;
		CREATE MATERIALIZED VIEW m AS SELECT jsonb_agg(u) FROM t u;
		CREATE STREAM s (n int);
		CREATE VIEW w AS SELECT row_to_json(s) FROM s`)
	const all = `in: constraint "k", policy "p", view "public.v" (owner "weir"), ` +
		`materialized view "public.m"`
	for _, c := range [][2]string{
		{"ALTER TABLE t RENAME n TO o", all},
		{"ALTER TABLE t ADD z int", all},
		{"ALTER TABLE t DROP z", ""},
		{"ALTER STREAM s ADD z int", `in: view "public.w"`},
	} {
		opts := sql.Options{Rules: x.Snapshot().Rules()}
		opts.Temporary = true
		st, rej := statement.Bind(c[0], x.Snapshot().Catalog, opts)
		if rej != nil {
			t.Fatal(rej)
		}
		x.MustExec(c[0])
		got := fmt.Sprint(st.Common().Notices)
		if !strings.Contains(got, c[1]) || strings.Contains(got, "whole-row") != (c[1] != "") {
			t.Errorf("%s: %s", c[0], got)
		}
	}
}

func TestRetypeKeepsUniqueIndexOnWholeRow(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n int);
		CREATE UNIQUE INDEX ON t ((to_jsonb(t) ->> 'n'));
		ALTER TABLE t ALTER n TYPE bigint`)
	if got := x.Exec("INSERT INTO t VALUES (1, 5), (2, 5)", false); !strings.Contains(got, "23505") {
		t.Error(got)
	}
}

func TestDropColumnKeepsCheckOnWholeRow(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (a int, b int, CHECK (to_jsonb(t) ->> 'a' <> '5'))")
	if got := x.Exec("ALTER TABLE t DROP b", false); !strings.Contains(got, "2BP01") {
		t.Error(got)
	}
	x.MustExec("ALTER TABLE t DROP b CASCADE")
}

func TestDropColumnKeepsIndexOnWholeRow(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (a int, b int); CREATE UNIQUE INDEX ON t ((to_jsonb(t) ->> 'a'));
		ALTER TABLE t ADD c int; ALTER TABLE t DROP c`)
	if got := x.Exec("ALTER TABLE t DROP b", false); !strings.Contains(got, "2BP01") {
		t.Error(got)
	}
	x.MustExec("ALTER TABLE t DROP b CASCADE")
}
