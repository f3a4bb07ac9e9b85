CREATE TABLE t (id int PRIMARY KEY, s text, b varbit(9), ip inet)
INSERT INTO t VALUES (1, 'a2c4', '1011', '10.0.0.1'), (2, 'xyz', '101100001', '10.0.0.0/8')
CREATE TABLE u AS SELECT id, substr(s, '2') AS a, substr(s, '2', '1') AS b, substring(s, '2') AS c, substring(b, '2')::text AS d FROM t
CREATE TABLE v AS SELECT id, bit_length(b) AS a, octet_length(b) AS b, quote_literal(ip) AS c, quote_nullable(ip) AS d FROM t
SELECT length(lseg '[(0,0),(3,4)]') #refused
SELECT box '(0,0),(3,4)'::polygon #refused
SELECT width_bucket(ip, ARRAY[inet '9.0.0.1']) FROM t #refused
