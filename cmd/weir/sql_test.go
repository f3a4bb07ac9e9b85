package main

import (
	"strings"
	"testing"
)

// TestSQLTakesWhatPsqlSends checks that weir sql runs writes to streams, session commands and
// statements that return rows, and that it splits scripts as the parser does.
func TestSQLTakesWhatPsqlSends(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	o.during(func() {
		for _, c := range [][2]string{
			{"CREATE STREAM s (id int, x text); CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE\n"},
			{`INSERT INTO s VALUES (1, E'it\'s; x')`, "INSERT 0 1\n"},
			{"SELECT x FROM s", "it's; x"},
			{"INSERT INTO t VALUES (7) RETURNING id + 1 AS next", "next"},
			{"SELECT count(*) FROM pg_tables WHERE tableowner = current_user AND tablename = 't'", " 1\n"},
			{"SHOW TABLES", " t\n"},
			{"EXPLAIN SELECT * FROM t", "Scan t"},
			{"BEGIN; INSERT INTO t VALUES (8); ROLLBACK; SELECT count(*) FROM t", "     1\n"},
			{"WITH x AS (SELECT 9) INSERT INTO t SELECT * FROM x", "INSERT 0 1\n"},
			{"COPY t TO STDOUT", "7\n9\n"},
		} {
			status, out := o.weir("sql", "--node", o.node, "-c", c[0])
			if status != exitDone || !strings.Contains(out, c[1]) {
				t.Errorf("%s\nexit %d\n%s", c[0], status, out)
			}
		}
		_, out := o.weir("sql", "--node", o.node, "-c", "DELETE FROM t WHERE id IN (7, 8)",
			"-c", "INSERT INTO t VALUES (7)")
		if out != "DELETE 1\nINSERT 0 1\n" {
			t.Errorf("with -c twice: %q", out)
		}
		status, out := o.weir("sql", "--node", o.node, "-c", "INSERT INTO t VALUES (7)")
		if status != exitFailed || !strings.Contains(out, "SQLSTATE 23505") {
			t.Errorf("a refusal: exit %d\n%s", status, out)
		}
	})
}
