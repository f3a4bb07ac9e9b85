CREATE TABLE t (id int PRIMARY KEY, n int)
INSERT INTO t VALUES (1, 5), (2, -5)
CREATE FUNCTION positive(n int) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN IF n <= 0 THEN RAISE 'not positive'; END IF; RETURN true; END $$
CREATE FUNCTION pure(n int) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN 1 / (n + 5) > 0; END $$
CREATE FUNCTION wrapped(n int) RETURNS boolean LANGUAGE sql AS 'SELECT positive(n)'
SELECT n FROM (SELECT id, n, positive(n) FROM t) v
SELECT n FROM (SELECT id, n, positive(n) FROM t) v WHERE id = 1
SELECT count(*) FROM (SELECT id, n, positive(n) FROM t) v
SELECT id FROM (SELECT id, n, positive(n) FROM t) v ORDER BY id
SELECT sum(v.n) FROM (SELECT id, n, positive(n) FROM t) v JOIN t USING (id)
SELECT n FROM (SELECT n, wrapped(n) FROM t) s
SELECT n FROM (SELECT n, pure(n) FROM t) s
WITH w AS (SELECT n, positive(n) FROM t) SELECT n FROM w
SELECT n FROM (SELECT n, positive(n) FROM t UNION ALL SELECT 1, true) s
SELECT 1 FROM (SELECT positive(-1)) s
SELECT 1 FROM positive(-1)
SELECT a FROM (VALUES (1, positive(-1)), (2, true)) s (a, b)
SELECT id FROM t, LATERAL (SELECT positive(n)) s
SELECT id FROM (SELECT id, bool_and(positive(n)) FROM t GROUP BY id) s
SELECT EXISTS (SELECT positive(n) FROM t)
SELECT id FROM t WHERE EXISTS (SELECT positive(u.n) FROM t u WHERE u.id = t.id)
DO $$ BEGIN PERFORM n FROM (SELECT id, n, positive(n) FROM t) v; END $$
