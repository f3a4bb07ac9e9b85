CREATE TABLE t (a int, b int, c int)
INSERT INTO t VALUES (1, 2, 3)
ALTER TABLE t DROP COLUMN a
ALTER TABLE t ADD COLUMN d int DEFAULT 9
SELECT x, y, z FROM t AS u (x, y, z)
SELECT x, c, d FROM t AS u (x)
SELECT * FROM t AS u (w, x, y, z)
INSERT INTO t SELECT z, y, x FROM t AS u (x, y, z) RETURNING *
