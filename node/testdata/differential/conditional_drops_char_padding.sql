CREATE TABLE t (c char(6), x text, n int)
INSERT INTO t VALUES ('ab', 'x', 1), (NULL, 'y', 2)
SELECT coalesce(c, x) LIKE '%b', coalesce(x, c) LIKE '%b', octet_length(coalesce(c, 'q')) FROM t
SELECT octet_length(CASE WHEN n = 1 THEN c ELSE NULL END), octet_length(CASE WHEN n = 1 THEN c ELSE x END) FROM t
SELECT concat(CASE n + 0 WHEN 2 THEN x ELSE coalesce(c, x) END, '|'), coalesce(c, x) || '|' FROM t
UPDATE t SET n = 0 WHERE coalesce(c, x) SIMILAR TO '%[b-z]'
