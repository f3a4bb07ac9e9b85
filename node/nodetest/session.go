package nodetest

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// Connect opens a session until the test ends.
func Connect(t *testing.T, dsn string) *pgconn.PgConn {
	t.Helper()
	c, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// Answer runs a simple query and returns the rows of its last statement, or the command tag.
func Answer(t *testing.T, c *pgconn.PgConn, text string) (string, error) {
	all, err := c.Exec(t.Context(), text).ReadAll()
	if err != nil || len(all) == 0 {
		return "", err
	}
	return Shown(all[len(all)-1]), nil
}

// Shown returns the rows of a result as "a|b;c|d", or else its command tag.
func Shown(r *pgconn.Result) string {
	if r.FieldDescriptions == nil {
		return r.CommandTag.String()
	}
	var rows []string
	for _, row := range r.Rows {
		var values []string
		for _, v := range row {
			values = append(values, string(v))
		}
		rows = append(rows, strings.Join(values, "|"))
	}
	return strings.Join(rows, ";")
}

// AnswerOrState returns the result of a statement, or its SQLSTATE if it fails.
func AnswerOrState(t *testing.T, c *pgconn.PgConn, text string) string {
	t.Helper()
	out, err := Answer(t, c, text)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	} else if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return out
}

// ExpectAll runs pairs of a statement and its expected outcome. An empty outcome matches any
// success.
func ExpectAll(t *testing.T, c *pgconn.PgConn, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		text, want := pairs[i], pairs[i+1]
		if want == "" {
			if _, err := Answer(t, c, text); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		} else if got := AnswerOrState(t, c, text); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}
