package expr_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/stream/catalog"
	"weir/stream/fn/library"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/streamtest/postgres"
	"weir/stream/value"
)

// exampleText evaluates an example and formats the result with one line per row and | between
// columns.
func exampleText(query string) (string, error) {
	raws, err := sql.Parse(query)
	if err != nil {
		return "", err
	}
	st, err := sql.Bind(raws[0], catalog.New(), sql.Options{})
	if err != nil {
		return "", err
	}
	n := st.(*sql.Select).Plan
	rows, failed := oracle.Query(n, oracle.Input{})
	if failed > 0 {
		return "", errors.New("an error in a row")
	}
	var lines []string
	for _, r := range rows {
		var cells []string
		for _, c := range plan.Visible(n.Schema()) {
			if r[c].IsNull() {
				cells = append(cells, "NULL")
			} else {
				cells = append(cells, value.Format(r[c]))
			}
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return strings.Join(lines, "\n"), nil
}

// postgresText is like exampleText, but runs the query on PostgreSQL.
func postgresText(c *pgconn.PgConn, query string) (string, error) {
	results, err := c.Exec(context.Background(), query).ReadAll()
	if err != nil {
		return "", err
	}
	var lines []string
	for _, r := range results[0].Rows {
		var cells []string
		for _, cell := range r {
			if cell == nil {
				cell = []byte("NULL")
			}
			cells = append(cells, string(cell))
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return strings.Join(lines, "\n"), nil
}

// sameLines reports whether two texts have the same lines in any order.
func sameLines(a, b string) bool {
	x, y := strings.Split(a, "\n"), strings.Split(b, "\n")
	slices.Sort(x)
	slices.Sort(y)
	return slices.Equal(x, y)
}

// TestExamples checks that every function is documented and that its examples return the documented
// results.
func TestExamples(t *testing.T) {
	for _, f := range library.Catalog() {
		if f.Doc == "" || len(f.Examples) == 0 {
			t.Errorf("%s: its declaration has no sentence or no example", f.Name)
		}
		for _, e := range f.Examples {
			if got, err := exampleText(f.Query(e)); err != nil || !sameLines(got, e.Want) {
				t.Errorf("%s: %s gives %q (%v), not %q", f.Name, e.Call, got, err, e.Want)
			}
		}
	}
}

// TestPostgresExamples checks that PostgreSQL returns the same results, except where the
// declaration documents a difference.
func TestPostgresExamples(t *testing.T) {
	c := postgres.Start(t)
	for _, f := range library.Catalog() {
		if f.Own {
			continue
		}
		for _, e := range f.Examples {
			got, err := postgresText(c, f.Query(e))
			if err != nil || !sameLines(got, e.Want) {
				t.Errorf("%s: %s gives %q (%v) in PostgreSQL, not %q", f.Name, e.Call, got, err, e.Want)
			}
		}
	}
}
