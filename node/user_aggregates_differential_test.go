package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
)

// The same aggregates, as expressions for Weir and as state functions for PostgreSQL.
const (
	weirAggregates = `
CREATE AGGREGATE known(a int) RETURNS bigint LANGUAGE sql STRICT RETURN count(*);
CREATE AGGREGATE seen(a int) RETURNS bigint LANGUAGE sql RETURN count(*);
CREATE AGGREGATE ratios(a int, b int) RETURNS bigint LANGUAGE sql STRICT
  RETURN coalesce(sum(a / b), 0);
CREATE AGGREGATE spread(a int) RETURNS int LANGUAGE sql STRICT RETURN max(a) - min(a);
CREATE AGGREGATE joined(s text) RETURNS text LANGUAGE sql STRICT RETURN string_agg(s, '')`
	postgresAggregates = `
CREATE FUNCTION step(n bigint, a int) RETURNS bigint STRICT RETURN n + 1;
CREATE AGGREGATE known(int) (sfunc = step, stype = bigint, initcond = 0);
CREATE FUNCTION any_step(n bigint, a int) RETURNS bigint RETURN n + 1;
CREATE AGGREGATE seen(int) (sfunc = any_step, stype = bigint, initcond = 0);
CREATE FUNCTION add_ratio(n bigint, a int, b int) RETURNS bigint STRICT RETURN n + a / b;
CREATE AGGREGATE ratios(int, int) (sfunc = add_ratio, stype = bigint, initcond = 0);
CREATE FUNCTION widen(r int[], a int) RETURNS int[] STRICT
  RETURN ARRAY[least(r[1], a), greatest(r[2], a)];
CREATE FUNCTION width(r int[]) RETURNS int RETURN r[2] - r[1];
CREATE AGGREGATE spread(int) (sfunc = widen, stype = int[], initcond = '{}', finalfunc = width);
CREATE AGGREGATE joined(text) (sfunc = textcat, stype = text)`
)

const aggregateScript = `
SET search_path = p, public
CREATE TABLE t (id int PRIMARY KEY, g int, n int, s text)
SELECT known(n), seen(n), ratios(id, n), spread(n), joined(s) FROM t
CREATE MATERIALIZED VIEW a AS SELECT g, known(n), seen(n), spread(n) FROM t GROUP BY ROLLUP (g)
CREATE MATERIALIZED VIEW b AS SELECT g, ratios(9, n) FILTER (WHERE n <> 0) FROM t GROUP BY g
CREATE MATERIALIZED VIEW c AS SELECT id, spread(n) OVER (ORDER BY id ROWS 2 PRECEDING) FROM t
CREATE MATERIALIZED VIEW d AS SELECT joined(s) FROM (SELECT * FROM t ORDER BY id DESC) q
CREATE MATERIALIZED VIEW e AS SELECT id, (SELECT known(u.n + t.n) FROM t u) FROM t
INSERT INTO t VALUES (1, 1, 0, 'a'), (2, 1, 2, NULL), (3, 2, NULL, 'c'), (4, NULL, 5, 'd')
SELECT ratios(id, n) FROM t
SELECT g, known(sum(n)::int) OVER (), seen(g) OVER (ORDER BY g) FROM t GROUP BY g
SELECT g FROM t GROUP BY g HAVING spread(n) > 0 ORDER BY known(n)
SELECT id, joined(s) FILTER (WHERE id > 1) OVER (ORDER BY id DESC) FROM t
SELECT id FROM t WHERE known(n) > 0
SELECT known(spread(n)) FROM t
UPDATE t SET n = (SELECT spread(n) FROM t), g = 2 WHERE n IS NULL OR n = 0
DELETE FROM t WHERE id = 2
DELETE FROM t`

func TestUserAggregatesEqualPostgres(t *testing.T) {
	reference, address := referenceDatabase(t), node.ServeWithoutConsensus(t, newestVersion)
	define := func(dsn, sql string) {
		c, err := pgconn.Connect(t.Context(), dsn)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(t.Context())
		if err := c.Exec(t.Context(), sql).Close(); err != nil {
			t.Fatal(err)
		}
	}
	define("postgres://weir@"+address+"/weir", weirAggregates)
	define(reference, postgresAggregates)
	if err := newTester(t, address, reference).RunScript(t.Context(), aggregateScript); err != nil {
		t.Error(err)
	}
}
