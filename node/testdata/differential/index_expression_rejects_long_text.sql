CREATE TABLE t (id int PRIMARY KEY, s text, n smallint)
INSERT INTO t VALUES (1, repeat('X', 70000), 0)
CREATE UNIQUE INDEX ON t (md5(lower(s))) WHERE n > 0
CREATE INDEX ON t (length(s || 'y')) WHERE id > 1
INSERT INTO t VALUES (2, repeat('x', 70000), 1)
INSERT INTO t VALUES (3, repeat('X', 70000), 1)
UPDATE t SET n = -1 WHERE length(s || 'y') = 70001
