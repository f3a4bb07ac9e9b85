CREATE TABLE t (id int PRIMARY KEY, v varchar(3))
INSERT INTO t VALUES (1, 'a '), (2, 'a')
SELECT id, v IN ('a'::char(2), 'b'::char(2)), v NOT IN ('a'::char(2), 'b'), v IN ('a'::char(2)) FROM t #read
DELETE FROM t WHERE v IN ('a'::char(2), 'b'::char(2))
