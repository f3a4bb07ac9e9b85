package abcisim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/stream/streamtest/postgres"
)

// weirOnly lists the scenario statements that PostgreSQL lacks or interprets differently, and that
// are not sent to it. docs/sql/differences.md has the reasons.
var weirOnly = map[string]bool{
	"CREATE VIEW rows AS SELECT t FROM t":                                        true,
	"CREATE OR REPLACE VIEW w AS SELECT key, total, more FROM w":                 true,
	"CREATE OR REPLACE VIEW w AS SELECT key, total, more FROM new":               true,
	"ALTER TABLE things OWNER TO fleet":                                          true,
	"CREATE TABLE h (k int PRIMARY KEY, n int) WITH (history = true)":            true,
	"INSERT INTO h VALUES (1, 1)":                                                true,
	"TRUNCATE TABLE ONLY h RESTART IDENTITY CASCADE":                             true,
	"SELECT k, n, weir_deleted FROM h_history":                                   true,
	"CREATE TYPE twice AS ENUM ('x', 'x')":                                       true,
	"CREATE VIEW w AS SELECT name FROM p WHERE m > 'sad'":                        true,
	"CREATE TABLE c AS WITH x AS (DELETE FROM a RETURNING *) SELECT * FROM x":    true,
	"CREATE STREAM events (id int)":                                              true,
	"WITH x AS (INSERT INTO events VALUES (1)) SELECT 1":                         true,
	"WITH x AS (DELETE FROM b RETURNING id) INSERT INTO events SELECT id FROM x": true,
}

// TestDefinitionsEqualPostgres runs the DDL scenarios on PostgreSQL 15. Statements must have the
// same row count or SQLSTATE as in Weir, and queries the same rows.
func TestDefinitionsEqualPostgres(t *testing.T) {
	c := postgres.Start(t)
	for _, name := range []string{
		"plain_views", "alter_table", "truncate", "enums", "computed_columns", "with_changes",
		"asked_rows", "timetz",
	} {
		t.Run(name, func(t *testing.T) {
			var wrong []string
			defer func() {
				for _, w := range wrong {
					t.Error(w)
				}
			}()
			run(t, c, "DROP SCHEMA public CASCADE; CREATE SCHEMA public; DROP SCHEMA IF EXISTS s CASCADE")
			datadriven.RunTest(t, "testdata/sql/"+name, func(t *testing.T, d *datadriven.TestData) string {
				switch {
				case d.Cmd == "exec" && d.HasArg("atomic"):
					wrong = append(wrong, compareTxn(t, c, d)...)
				case d.Cmd == "exec":
					wrong = append(wrong, compareStatements(t, c, d)...)
				case d.Cmd == "query" && !weirOnly[d.Input]:
					want := strings.Split(strings.TrimSuffix(d.Expected, "\n"), "\n")
					if d.Expected == "" {
						want = nil
					}
					wrong = append(wrong, compareAnswer(d, d.Input, want,
						slices.DeleteFunc(run(t, c, d.Input), func(line string) bool {
							return strings.HasPrefix(line, "ok ")
						}), true)...)
				}
				return d.Expected
			})
		})
	}
}

// run executes text, and returns its rows followed by "ok" and their count, or by the SQLSTATE.
func run(t *testing.T, c *pgconn.PgConn, text string) (out []string) {
	t.Helper()
	results, err := c.Exec(t.Context(), text).ReadAll()
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		return []string{"ERROR " + pg.Code}
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		for _, values := range r.Rows {
			cells := make([]string, len(values))
			for i, v := range values {
				if cells[i] = string(v); v == nil {
					cells[i] = "NULL"
				}
			}
			out = append(out, "  "+strings.Join(cells, " | "))
		}
		if !r.CommandTag.Select() || len(r.FieldDescriptions) == 0 {
			out = append(out, fmt.Sprintf("ok %d", r.CommandTag.RowsAffected()))
		}
	}
	return out
}

// outcomes splits the expected output of a command into the output of each statement.
func outcomes(expected string) (out [][]string) {
	for line := range strings.Lines(expected) {
		line = strings.TrimSuffix(line, "\n")
		switch {
		case strings.HasPrefix(line, "ok "), strings.HasPrefix(line, "ERROR "):
			out = append(out, []string{line})
		case strings.HasPrefix(line, "  ") && len(out) > 0:
			out[len(out)-1] = append(out[len(out)-1], line)
		}
	}
	return out
}

func compareStatements(
	t *testing.T, c *pgconn.PgConn, d *datadriven.TestData,
) (wrong []string) {
	want := outcomes(d.Expected)
	statements := strings.Split(strings.TrimSuffix(strings.TrimSpace(d.Input), ";"), ";\n")
	if len(statements) != len(want) {
		t.Fatalf("%s: %d statements, %d outcomes", d.Pos, len(statements), len(want))
	}
	for i, text := range statements {
		if weirOnly[text] {
			continue
		}
		got := run(t, c, text)
		if strings.HasPrefix(text, "CREATE MATERIALIZED VIEW") && strings.HasPrefix(got[0], "ok") {
			got = []string{"ok 0"} // PostgreSQL reports a row count here
		}
		if strings.HasPrefix(text, "WITH") && !slices.ContainsFunc(got, func(line string) bool {
			return !strings.HasPrefix(line, "  ")
		}) {
			got = append(got, fmt.Sprintf("ok %d", len(got))) // a query
		}
		wrong = append(wrong, compareAnswer(d, text, want[i], got, false)...)
		refresh(t, c)
	}
	return wrong
}

// refresh refreshes PostgreSQL's materialized views, which Weir updates in every block.
func refresh(t *testing.T, c *pgconn.PgConn) {
	for _, line := range run(t, c,
		"SELECT format('%I.%I', schemaname, matviewname) FROM pg_matviews") {
		run(t, c, "REFRESH MATERIALIZED VIEW "+strings.TrimSpace(line))
	}
}

// compareTxn runs an atomic command as an explicit transaction, which stops at the first error.
func compareTxn(t *testing.T, c *pgconn.PgConn, d *datadriven.TestData) []string {
	got := run(t, c, "BEGIN;"+strings.TrimSuffix(strings.TrimSpace(d.Input), ";")+";COMMIT")
	if strings.HasPrefix(got[0], "ERROR") {
		run(t, c, "ROLLBACK")
	} else {
		got = []string{"ok"}
	}
	refresh(t, c)
	want := outcomes(d.Expected)[0][:1]
	if strings.HasPrefix(want[0], "ok ") {
		want = []string{"ok"}
	}
	return compareAnswer(d, d.Input, want, got, false)
}

func compareAnswer(
	d *datadriven.TestData, text string, want, got []string, query bool,
) (wrong []string) {
	want, got = slices.Clone(want), slices.Clone(got)
	for i, line := range want {
		if code, _, ok := strings.Cut(line, ":"); ok && strings.HasPrefix(line, "ERROR ") {
			want[i] = code
		}
	}
	if query && !strings.Contains(text, "ORDER BY") {
		slices.Sort(want)
		slices.Sort(got)
	} else if !query {
		slices.Sort(got) // PostgreSQL sends the rows of RETURNING before their count
		slices.Sort(want)
	}
	if !slices.Equal(want, got) {
		wrong = append(wrong, fmt.Sprintf("%s: %s\ngives\n%s\nand in PostgreSQL\n%s", d.Pos, text,
			strings.Join(want, "\n"), strings.Join(got, "\n")))
	}
	return wrong
}
