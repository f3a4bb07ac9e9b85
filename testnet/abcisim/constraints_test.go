package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/stream/streamtest/postgres"
)

var constraintSeed = flag.Uint64("constraints.seed", 1, "seed of TestConstraintsEqualPostgres")

// TestConstraintsEqualPostgres runs random transactions on tables with all kinds of foreign keys
// between them, and requires the same error or the same rows as PostgreSQL.
func TestConstraintsEqualPostgres(t *testing.T) {
	pg := postgres.Start(t)
	for round := range uint64(2) {
		seed := *constraintSeed + round
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 7))
			x := newScript(t, &datadriven.TestData{})
			both := func(text string) {
				ours := x.Exec(text, true)
				theirs := postgresError(t, pg, text)
				if ours = failure(ours); strings.Contains(text, ";") {
					// with several violations, any may be reported first
					ours, _, _ = strings.Cut(ours, "\n")
					theirs, _, _ = strings.Cut(theirs, "\n")
				}
				if ours != theirs {
					t.Fatalf("%s\nWeir: %q\nPostgreSQL: %q", text, ours, theirs)
				}
			}
			for _, table := range []string{"c", "b", "a"} {
				postgresError(t, pg, "DROP TABLE IF EXISTS "+table)
			}
			both(referring(rnd))
			for i := range 60 {
				if i%4 == 0 {
					both(seedSQL)
				}
				both(changes(rnd))
				for _, table := range []string{"a", "b", "c"} {
					text := "SELECT * FROM " + table + " ORDER BY id"
					if ours, theirs := x.Query(text), rowsOf(t, pg, text); ours != theirs {
						t.Fatalf("%s\nWeir:\n%sPostgreSQL:\n%s", text, ours, theirs)
					}
				}
			}
		})
	}
}

// referring returns the DDL of three tables with foreign keys to each other and to themselves.
func referring(rnd *rand.Rand) string {
	acts := func() string {
		list := []string{"NO ACTION", "RESTRICT", "CASCADE", "SET NULL", "SET DEFAULT"}
		out := " ON DELETE " + list[rnd.IntN(5)] + " ON UPDATE " + list[rnd.IntN(5)]
		return out + []string{"", " DEFERRABLE", " DEFERRABLE INITIALLY DEFERRED"}[rnd.IntN(3)]
	}
	return `CREATE TABLE a (id int PRIMARY KEY, u bigint UNIQUE);
CREATE TABLE b (id bigint, a smallint DEFAULT 1 REFERENCES a` + acts() + `,
  u int REFERENCES a (u)` + acts() + `);
ALTER TABLE ONLY b ADD CONSTRAINT b_pkey PRIMARY KEY (id);
CREATE TABLE c (id int PRIMARY KEY, b int DEFAULT 2, up int REFERENCES c` + acts() + `,
  UNIQUE (b, up));
ALTER TABLE c ADD FOREIGN KEY (b) REFERENCES b` + acts()
}

// seedSQL inserts rows that reference each other.
const seedSQL = `INSERT INTO a VALUES (0, 0), (1, 1), (2, 2), (3, 3), (4, 4) ON CONFLICT DO NOTHING;
INSERT INTO b VALUES (0, 0, 0), (1, 1, 1), (2, 2, 2), (3, 0, 1), (4, NULL, 2)
  ON CONFLICT DO NOTHING;
INSERT INTO c VALUES (0, 0, NULL), (1, 1, 0), (2, 2, 1), (3, NULL, 2), (4, 3, 4)
  ON CONFLICT DO NOTHING`

// changes returns a transaction of a few single-row statements.
func changes(rnd *rand.Rand) string {
	columns := map[string][]string{"a": {"id", "u"}, "b": {"id", "a", "u"}, "c": {"id", "b", "up"}}
	val := func(key bool) string {
		if !key && rnd.IntN(4) == 0 {
			return "NULL"
		}
		return fmt.Sprint(rnd.IntN(5))
	}
	var out []string
	for range 1 + rnd.IntN(2) {
		table := string(rune('a' + rnd.IntN(3)))
		cols := columns[table]
		switch rnd.IntN(6) {
		case 0, 5:
			out = append(out, "DELETE FROM "+table+" WHERE id = "+val(true))
		case 1, 2:
			c := cols[rnd.IntN(len(cols))]
			out = append(out, "UPDATE "+table+" SET "+c+" = "+val(c == "id")+" WHERE id = "+val(true))
		default:
			vals := []string{val(true), val(false), val(false)}[:len(cols)]
			text := "INSERT INTO " + table + " VALUES (" + strings.Join(vals, ", ") + ")"
			out = append(out, text+[]string{"", " ON CONFLICT DO NOTHING"}[rnd.IntN(2)])
		}
	}
	return strings.Join(out, ";\n")
}

// failure returns the first error in the output, with its detail.
func failure(answer string) string {
	_, after, ok := strings.Cut(answer, "ERROR ")
	if !ok {
		return ""
	}
	return strings.TrimSpace(after)
}

// postgresError runs a transaction in PostgreSQL and returns its error.
func postgresError(t *testing.T, pg *pgconn.PgConn, text string) string {
	t.Helper()
	_, err := pg.Exec(t.Context(), "BEGIN; "+text+"; COMMIT").ReadAll()
	if err == nil {
		return ""
	}
	if _, err := pg.Exec(t.Context(), "ROLLBACK").ReadAll(); err != nil {
		t.Fatal(err)
	}
	e, ok := err.(*pgconn.PgError)
	if !ok {
		t.Fatal(err)
	}
	out := e.Code + ": " + e.Message
	if e.Detail != "" {
		out += "\nDETAIL: " + e.Detail
	}
	return out
}

func rowsOf(t *testing.T, pg *pgconn.PgConn, text string) string {
	t.Helper()
	res, err := pg.Exec(t.Context(), text).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, row := range res[0].Rows {
		parts := make([]string, len(row))
		for i, v := range row {
			if parts[i] = string(v); v == nil {
				parts[i] = "NULL"
			}
		}
		out.WriteString("  " + strings.Join(parts, " | ") + "\n")
	}
	return out.String()
}
