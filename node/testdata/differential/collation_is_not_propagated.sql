CREATE TABLE t (c text COLLATE "C")
INSERT INTO t VALUES ('Äbö')
SELECT c ILIKE 'ä%' COLLATE "C.utf8", upper(c || 'é' COLLATE "default"), c ILIKE 'ä%' FROM t
SELECT upper(x) FROM t, regexp_split_to_table(c, ',') x
SELECT upper(x[1]) FROM t, regexp_matches(c, '\w.', 'g') x
CREATE MATERIALIZED VIEW m AS SELECT upper(x) FROM t, string_to_table(c, 'b') x
