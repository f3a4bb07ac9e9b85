CREATE TABLE t (n int PRIMARY KEY, c char(5), d char(3), x text, v varchar(9))
INSERT INTO t VALUES (1, 'ab', 'ab', 'ab ', 'ab '), (2, NULL, 'e', 'y ', 'y'), (3, 'q', NULL, NULL, NULL)
SELECT c = ANY(ARRAY['ab '::varchar]), c = ANY(ARRAY[v]), c = ANY(ARRAY[v, 'z']), c = ANY(ARRAY[x]), c <> ALL('{"ab "}'::varchar[]) FROM t
SELECT c = ANY(ARRAY['ab ']::varchar[]), c = coalesce(v, 'z'), c = greatest(v, x), c = CASE WHEN n = 1 THEN v ELSE x END FROM t
SELECT c IN (VALUES ('ab '::varchar)), c IN (VALUES ('ab '), ('z'::varchar)), c IN (VALUES ('ab ')), c IN (SELECT x::varchar FROM t) FROM t
SELECT n FROM t JOIN (VALUES ('ab '::varchar), ('z')) s(k) ON c = k
SELECT n FROM t WHERE c IN (SELECT v FROM t UNION SELECT 'q ')
WITH RECURSIVE r(k) AS (SELECT 'a'::varchar UNION ALL SELECT k || 'a' FROM r WHERE length(k) < 3) SELECT k FROM r
