package deparse

import "testing"

func TestBody(t *testing.T) {
	for statement, want := range map[string]string{
		`CREATE FUNCTION f(x int) RETURNS int LANGUAGE sql AS 'SELECT ''a'''`: `SELECT 'a'`,
		`CREATE FUNCTION f(x int) RETURNS int AS $$ SELECT x $$ LANGUAGE SQL`: ` SELECT x `,
		`CREATE FUNCTION f(x int) RETURNS int RETURN x`:                       `SELECT x`,
		`CREATE FUNCTION f(return int) RETURNS int RETURN (return + 1) * 2`:   `SELECT (return + 1) * 2`,
	} {
		if got := Body(statement); got != want {
			t.Errorf("%q", got)
		}
	}
}
