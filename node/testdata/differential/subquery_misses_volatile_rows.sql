CREATE TABLE t (id int PRIMARY KEY, v int)
INSERT INTO t VALUES (1, 1), (2, 1), (3, NULL)
SELECT count(*), count(b.id) FROM (SELECT random() r FROM t) a LEFT JOIN t b ON (SELECT a.r < b.id)
SELECT count(*), count(b.r) FROM t a LEFT JOIN (SELECT random() r FROM t) b ON (SELECT b.r < a.id)
SELECT (SELECT random() WHERE id > 0) < ANY (SELECT id FROM t) FROM t
SELECT (SELECT count((SELECT random() + id)) + count((SELECT random() - id)) FROM t WHERE id >= o.id) FROM t o
