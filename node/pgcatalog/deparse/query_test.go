package deparse

import "testing"

func TestQualified(t *testing.T) {
	schema := func(name string) string {
		return map[string]string{"Orders": "public", "trips": "My", "x": "public"}[name]
	}
	for query, want := range map[string]string{
		`SELECT x, t.a FROM "Orders" o JOIN other.x ON true, (SELECT 1 FROM trips) t`: `SELECT x, ` +
			`t.a FROM public."Orders" o JOIN other.x ON true, (SELECT 1 FROM "My".trips) t`,
		`WITH x AS (TABLE trips) SELECT * FROM x, nosuch`: `WITH x AS (TABLE "My".trips) ` +
			`SELECT * FROM x, nosuch`,
		`SELECT count(*) FROM TUMBLE(trips, at, INTERVAL '1 minute') EMIT ON WINDOW CLOSE`: `SELECT ` +
			`count(*) FROM TUMBLE("My".trips, at, INTERVAL '1 minute') EMIT ON WINDOW CLOSE`,
		`SELECT FROM WHERE`: `SELECT FROM WHERE`,
	} {
		if got := Qualified(query, schema); got != want {
			t.Errorf("%s", got)
		}
	}
}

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
