CREATE TABLE t (c char(4) PRIMARY KEY, v varchar(6))
INSERT INTO t VALUES ('a', 'a '), ('b', 'x')
SELECT c IS DISTINCT FROM 'a ', c IS NOT DISTINCT FROM v, c = 'a  '::bpchar FROM t
SELECT c = ANY ('{"a "}'), c <> ALL ('{"a "}'), c = ANY (ARRAY[v]), c = ANY (ARRAY['a ']), 'a ' = ANY (ARRAY[c]) FROM t
SELECT 'x  ' = ANY (a), a @> '{"x "}', a && '{"y  "}', a = '{"x  ",y}', array_position(a, 'y ') FROM (SELECT '{x,"y "}'::char(3)[] AS a) s
DELETE FROM t WHERE c = ANY ('{"a   ","c   "}')
