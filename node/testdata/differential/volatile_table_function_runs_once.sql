CREATE SEQUENCE s
CREATE TABLE t (n int)
INSERT INTO t VALUES (1), (1), (NULL)
CREATE FUNCTION next_number(unused int) RETURNS SETOF bigint LANGUAGE sql AS $$SELECT nextval('s')$$
CREATE FUNCTION next_random(unused int) RETURNS SETOF float8 LANGUAGE sql AS 'SELECT random()'
SELECT count(DISTINCT v), count(*) FROM t, next_number(1) v
SELECT count(DISTINCT v), count(*) FROM t, next_number(n) v
SELECT count(DISTINCT v), count(*) FROM t LEFT JOIN next_random(n + 1) v ON true
SELECT count(DISTINCT (SELECT v FROM next_random(n) v)) FROM t
CREATE FUNCTION nested_random(p int) RETURNS TABLE (n int, v float8) LANGUAGE sql AS 'SELECT p, r FROM (SELECT random() AS r) s'
SELECT count(DISTINCT v), count(*) FROM t, nested_random(t.n)
CREATE FUNCTION shared_random(p int) RETURNS SETOF float8 LANGUAGE sql AS 'WITH w AS (SELECT random() AS r) SELECT a.r + b.r FROM w a, w b'
SELECT count(DISTINCT v) FROM t, shared_random(1) v
SELECT count(DISTINCT v) FROM t, shared_random(n) v #refused
