CREATE TABLE t (id int, a timestamp(0), b timestamptz(2), c timestamp(0)[], x timestamp)
INSERT INTO t VALUES (1, '1999-12-31 23:59:59.5', '1980-01-01 00:00:00.125Z', '{1990-01-01 00:00:00.5,NULL,infinity}', '1970-01-01 00:00:00.5')
INSERT INTO t VALUES (2, '2000-01-01 00:00:00.5', '1969-12-31 23:59:59.995Z', '{2010-01-01 00:00:00.5}', '1999-01-01 00:00:00.500001')
INSERT INTO t SELECT id + 2, x, x, ARRAY[x], x FROM t
SELECT x::timestamp(0), x::text::timestamptz(0), ARRAY[x]::timestamp(0)[], ARRAY[x]::text::timestamp(0)[], ARRAY[x::text]::timestamptz(0)[] FROM t
CREATE MATERIALIZED VIEW mv AS SELECT x::timestamp(0), count(*) FROM t GROUP BY 1
ALTER TABLE t ALTER b TYPE timestamptz(1)
