package execute_test

import (
	"strings"
	"testing"

	"weir/testnet/abcisim"
)

func TestWholeRowPreventsNewColumnNames(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n int); CREATE STREAM s (n int);
		CREATE VIEW star AS SELECT *, to_jsonb(ROW(id, n)) FROM t`)
	const add, rename = "ALTER TABLE t ADD z int", "ALTER TABLE t RENAME n TO o"
	for _, c := range [][3]string{
		{"ALTER TABLE t ADD CHECK (to_jsonb(t) ? 'id')", add, "ALTER TABLE t DROP CONSTRAINT t_check"},
		{"CREATE POLICY p ON t USING (to_jsonb(t) ? 'n')", add, "DROP POLICY p ON t"},
		{"CREATE UNIQUE INDEX i ON t ((to_jsonb(t) ->> 'n'))", rename, "DROP INDEX i"},
		{"CREATE MATERIALIZED VIEW m AS SELECT jsonb_agg(u) FROM t u", add, "DROP MATERIALIZED VIEW m"},
		{"CREATE VIEW w AS SELECT row_to_json(s) FROM s", "ALTER STREAM s ADD z int", "DROP VIEW w"},
	} {
		x.MustExec(c[0])
		if got := x.Exec(c[1], false); !strings.Contains(got, "2BP01") {
			t.Errorf("%s after %s: %s", c[1], c[0], got)
		}
		x.MustExec(c[2])
	}
	x.MustExec(add + "; " + rename)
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
	x.MustExec("CREATE TABLE t (a int, b int); CREATE UNIQUE INDEX ON t ((to_jsonb(t) ->> 'a'))")
	if got := x.Exec("ALTER TABLE t DROP b", false); !strings.Contains(got, "2BP01") {
		t.Error(got)
	}
	x.MustExec("ALTER TABLE t DROP b CASCADE")
}
