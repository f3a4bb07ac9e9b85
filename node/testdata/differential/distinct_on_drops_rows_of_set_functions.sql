CREATE TABLE t (id int PRIMARY KEY, a int, c char(3), s text)
INSERT INTO t VALUES (1, 1, 'a', 'a '), (2, 1, 'b', 'b'), (3, NULL, NULL, NULL), (4, 7, 'c', 'd')
SELECT DISTINCT ON (a) a, id, generate_series(1, id) FROM t ORDER BY a, id DESC
SELECT DISTINCT ON (a + 1) unnest(ARRAY[id, 9]) FROM t ORDER BY a + 1, -id
SELECT DISTINCT ON (a) a, generate_series(1, id) g FROM t ORDER BY a, g DESC
CREATE MATERIALIZED VIEW v AS SELECT DISTINCT ON (a) a, generate_series(1, id) FROM t ORDER BY a, id DESC
DELETE FROM t WHERE id = 2
