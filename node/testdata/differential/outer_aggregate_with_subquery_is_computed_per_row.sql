CREATE TABLE t (id int PRIMARY KEY, a int, c char(3), s text)
INSERT INTO t VALUES (1, 1, 'a', 'a '), (2, 1, 'b', 'b'), (3, NULL, NULL, NULL), (4, 7, 'c', 'd')
SELECT (SELECT max((SELECT i.a FROM t i WHERE i.id = o.id))) FROM t o
SELECT a, (SELECT sum(o.id) FILTER (WHERE o.id IN (SELECT 2))) FROM t o GROUP BY a
SELECT (SELECT max((SELECT i.id + o.id)) FROM t i) FROM t o
SELECT (SELECT count(*) FILTER (WHERE i.id IN (SELECT o.id)) FROM t i) FROM t o
SELECT (SELECT sum((SELECT 1)) FROM t i) FROM t o
