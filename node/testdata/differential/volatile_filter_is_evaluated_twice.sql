CREATE TABLE t (id int PRIMARY KEY, a int, c char(3), s text)
INSERT INTO t VALUES (1, 1, 'a', 'a '), (2, 1, 'b', 'b'), (3, NULL, NULL, NULL), (4, 7, 'c', 'd')
CREATE SEQUENCE q
SELECT count(id + 1) FILTER (WHERE nextval('q') % 2 = 0) FROM t
SELECT count(id + 1) FILTER (WHERE nextval('q') % 2 = 0) OVER () FROM t
SELECT currval('q')
SELECT sum(g) FILTER (WHERE random() < 0.5) = sum(g) FILTER (WHERE random() < 0.5) FROM (SELECT 2 ^ i g FROM generate_series(1, 50) i) s
SELECT sum(g) FILTER (WHERE random() < (SELECT 2)) FROM generate_series(1, 3) g GROUP BY ROLLUP (g)
SELECT round(regr_r2(random(), id)::numeric, 6) FROM t WHERE id < 3
