CREATE TABLE t (id int PRIMARY KEY, v int)
INSERT INTO t VALUES (1, 1), (2, 1), (3, NULL)
SELECT o.id, (SELECT sum((SELECT count(r.x) FROM (SELECT * FROM t WHERE id = m.id) a LEFT JOIN (SELECT o.id x, id FROM t WHERE v = m.id) r ON r.id = a.id)) FROM t m) FROM t o
CREATE TABLE n (id int PRIMARY KEY, x numeric)
INSERT INTO n VALUES (1, 1.0), (2, 1.00), (3, NULL)
SELECT a.id, b.id FROM n a LEFT JOIN n b ON (SELECT a.x::text IS NOT DISTINCT FROM b.x::text)
