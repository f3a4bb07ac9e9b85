CREATE TABLE t (n int PRIMARY KEY, c char(5), d char(3), x text, v varchar(9))
INSERT INTO t VALUES (1, 'ab', 'ab', 'ab ', 'ab '), (2, NULL, 'e', 'y ', 'y'), (3, 'q', NULL, NULL, NULL)
SELECT coalesce(c, 'z'), coalesce(c, d), coalesce(c, x), coalesce(x, c), coalesce(v, c), coalesce(c, NULL) FROM t
SELECT CASE WHEN n = 1 THEN c ELSE 'z ' END, CASE WHEN n = 1 THEN x ELSE d END, CASE WHEN n = 1 THEN c END FROM t
SELECT greatest(c, 'b '), least(c, 'b'), greatest(c, c), nullif(coalesce(c, 'z '), 'q'), pg_typeof(coalesce(c, x))::text FROM t
SELECT coalesce(c, 'z ') = 'z', coalesce(c, 'z') = 'z  ', coalesce(c, x) || '|', length(coalesce(c, x)) FROM t
SELECT c FROM t UNION ALL SELECT d FROM t UNION ALL SELECT 'z '
SELECT c FROM t UNION SELECT 'z ' UNION SELECT x FROM t WHERE n = 2
SELECT count(*) FROM (SELECT c FROM t UNION SELECT 'ab ' UNION SELECT x FROM t) s
SELECT c FROM t INTERSECT SELECT d FROM t
SELECT c FROM t EXCEPT SELECT 'ab '
VALUES ('a'::char(3)), ('b '), ('c'), ('d'::char(2))
SELECT coalesce(c, 'z'), count(*) FROM t GROUP BY 1 ORDER BY 1
SELECT coalesce(c, 'z'), count(*) FROM t GROUP BY ROLLUP (1)
SELECT DISTINCT coalesce(c, 'z') FROM t
SELECT DISTINCT ON (n % 2) coalesce(c, 'z') FROM t ORDER BY n % 2, n
SELECT n, CASE WHEN n = 1 THEN c ELSE 'ab' END FROM t ORDER BY 2, 1 LIMIT 1
SELECT max(coalesce(c, d)), min(coalesce(c, d)), array_agg(coalesce(c, d) ORDER BY n) FROM t
SELECT lag(c, 1, 'z') OVER w, first_value(coalesce(c, d)) OVER w, max(coalesce(c, d)) OVER w, max(c) OVER w FROM t WINDOW w AS (ORDER BY n)
SELECT (SELECT coalesce(u.c, u.d) FROM t u WHERE u.n = t.n + 1) FROM t
SELECT k, k LIKE '% ', octet_length(k), ROW(k, n) FROM (SELECT coalesce(c, 'z') AS k, n FROM t ORDER BY n LIMIT 2) s WHERE k IN ('ab  ', 'z')
WITH s AS (SELECT coalesce(c, d) AS k, n FROM t) SELECT l.k, r.k FROM s l LEFT JOIN s r ON l.n < r.n AND l.k LIKE '%   ' AND r.k NOT LIKE '%   '
CREATE VIEW w AS SELECT n, coalesce(c, 'z ') AS k FROM t UNION ALL SELECT 4, 'm'::char(2)
SELECT * FROM w WHERE k <> 'q  '
UPDATE t SET x = k FROM w WHERE w.n = t.n AND k LIKE '% '
WITH RECURSIVE r(k, i) AS (SELECT 'a '::bpchar, 1 UNION ALL SELECT k, i + 1 FROM r WHERE i < 2) SELECT k::text, i FROM r
WITH RECURSIVE r(k, i) AS (SELECT 'a '::bpchar, 1 UNION ALL SELECT k, i + 1 FROM r WHERE i < 2) SELECT k FROM r #refused
CREATE TABLE defaults (n int, c char(4) DEFAULT 'a '::bpchar CHECK (c = ANY (ARRAY['a'::bpchar, 'b '::bpchar])))
INSERT INTO defaults (n) VALUES (1)
INSERT INTO defaults VALUES (2, 'b')
INSERT INTO defaults VALUES (3, 'c')
