CREATE TABLE t (id int PRIMARY KEY, old text, v int)
INSERT INTO t VALUES (1, 'x', 1)
ALTER TABLE t DROP COLUMN old
INSERT INTO t VALUES (2, 2)
SELECT i, to_json(t) FROM generate_series(1, 3) i LEFT JOIN t ON id = i
SELECT count(t.*) FROM generate_series(1, 3) i LEFT JOIN t ON id = i
CREATE TABLE copied AS SELECT i, to_jsonb(u) AS j FROM generate_series(1, 3) i LEFT JOIN t u ON id = i
SELECT * FROM copied
