CREATE TABLE t (a inet[], i inet, x text[])
INSERT INTO t VALUES ('{10.0.0.1,NULL,::1,10.0.0.0/8}', '10.0.0.2')
SELECT a::text[], a::varchar(10)[], a::text, ARRAY[i]::text[], ARRAY[a]::text[] FROM t
UPDATE t SET x = a
