CREATE TABLE t (id int PRIMARY KEY, a int, c char(3), s text)
INSERT INTO t VALUES (1, 1, 'a', 'a '), (2, 1, 'b', 'b'), (3, NULL, NULL, NULL), (4, 7, 'c', 'd')
SELECT 0 AS level, a, coalesce(a, 0) FROM t GROUP BY ROLLUP (a, level)
SELECT a AS x, a AS y FROM t GROUP BY x, ROLLUP (y)
SELECT a AS x, a AS y, grouping(a) FROM t GROUP BY GROUPING SETS ((1), (1, 2), (2))
SELECT count(*) FROM (SELECT random() x, random() y FROM t GROUP BY 1, 2) z WHERE x = y
