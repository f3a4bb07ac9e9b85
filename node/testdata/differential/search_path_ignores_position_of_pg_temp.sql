CREATE SCHEMA kept
CREATE TABLE kept.t (id int PRIMARY KEY)
SET search_path = pg_temp, kept
CREATE TABLE t (id int PRIMARY KEY)
INSERT INTO t VALUES (1)
SET search_path = kept, pg_temp
INSERT INTO t VALUES (2)
SELECT * FROM t
SELECT * FROM pg_temp.t
DROP TABLE pg_temp.t
RESET search_path
DROP SCHEMA kept CASCADE
