CREATE TABLE t (id int PRIMARY KEY, n numeric(4, 1), at timestamp(0), v varchar(2), ns numeric(4, 1)[], c char(2))
INSERT INTO t VALUES (1, 1.3, '2024-01-01', 'ab', '{1.3}', 'a')
CREATE TABLE u AS SELECT max(n) AS a, min(at) AS b, max(v) AS c, n AS d, max(n)::numeric(4, 1) AS e FROM t GROUP BY n ORDER BY 1
INSERT INTO u VALUES (1.26, '2024-01-01 10:00:00.6', 'abc', 1.26, 1.26)
CREATE TABLE v AS SELECT lag(n) OVER (ORDER BY id) AS a, CASE WHEN id = 1 THEN n END AS b, x AS c, (SELECT n FROM t i WHERE i.id = t.id) AS d, coalesce(n, n) AS e, NULL::numeric(4, 1) AS f FROM t, unnest(ns) x
INSERT INTO v VALUES (1.26, 1.26, 1.26, 1.26, 1.26, 1.26)
CREATE SEQUENCE s
INSERT INTO t VALUES (2, 2.5, '2024-01-01', 'a', '{}', 'b')
CREATE TABLE w AS SELECT nextval('s') AS k, max(n) AS n FROM t GROUP BY id ORDER BY id DESC
CREATE TABLE z AS SELECT nextval('s') AS k, id, coalesce(CASE WHEN id < 0 THEN c END, 'xx')::text AS c FROM t ORDER BY id DESC
