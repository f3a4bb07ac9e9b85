CREATE TABLE t (x text, y text)
INSERT INTO t VALUES ('abc'), ('é'), (''), ('\303'), ('\101'), ('\000'), ('\9ab'), (NULL), (repeat('é', 40)), (repeat('a', 63)), (repeat('b', 64))
SELECT x::"char"::text, x::name::text, ARRAY[x]::"char"[]::text[], ARRAY[x]::name[]::text[], 'rs'::"char"::text FROM t
UPDATE t SET y = x::"char"
SELECT relname FROM pg_class WHERE relname = 't'::name AND relkind = 'rx'::"char"
SELECT 65::"char" #refused
