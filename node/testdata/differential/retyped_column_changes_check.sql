CREATE TABLE t (id int PRIMARY KEY, "N" int, n int, c char(3), s text, ip inet)
ALTER TABLE t ADD CHECK ("N" > 0), ADD CHECK (id > 0 AND c::text LIKE 'a' AND strpos(s, '@') > 0 AND ip < '10.0.0.10')
ALTER TABLE t ALTER "N" TYPE bigint, ALTER id TYPE bigint
INSERT INTO t VALUES (1, 1, -1, 'a', 'x@y', '10.0.0.9')
INSERT INTO t VALUES (2, -1, 1, 'a', 'x@y', '10.0.0.9')
