CREATE TABLE t (v varbit(12), w varbit)
INSERT INTO t VALUES ('010011101', '11'), ('', NULL)
SELECT v || w, v || '10', '10' || w, v || 'x'::text, substring(v FROM 2), substring(v, 2, 3) FROM t
SELECT overlay(v PLACING w FROM 2), overlay(v PLACING '1' FROM 2 FOR 3), substring(v, '2') FROM t
SELECT bit_length(v || w), octet_length(v || w), bit_length(substring(v FROM 2)), pg_typeof(v || w) FROM t
SELECT v || '2' FROM t
SELECT (v || w)::int FROM t #refused
CREATE MATERIALIZED VIEW m AS SELECT v || w AS x, octet_length(substring(v, 1, 9)) FROM t
UPDATE t SET w = w || v
