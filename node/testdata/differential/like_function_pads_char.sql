CREATE TABLE t (id int PRIMARY KEY, c char(4))
INSERT INTO t VALUES (1, 'ab'), (2, 'abcd')
SELECT id, "like"(c, 'ab'), pg_catalog.like(c, 'ab  '), "like"(c, c), c LIKE 'ab', c LIKE 'ab  ' FROM t
DELETE FROM t WHERE "like"(coalesce(c, 'x'), 'ab')
