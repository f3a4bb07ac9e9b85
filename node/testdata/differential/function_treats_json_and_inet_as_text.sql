CREATE TABLE t (id int PRIMARY KEY, ip inet, j json)
INSERT INTO t VALUES (1, '10.0.0.10', '{"b":1,  "a":2}'), (2, '10.0.0.9', '[ ]'), (3, '9.1.0.0/16', '1.0e1')
CREATE FUNCTION below(a inet, b inet DEFAULT '10.0.0.9') RETURNS boolean LANGUAGE sql RETURN a < b
CREATE FUNCTION same(a json) RETURNS json LANGUAGE sql RETURN a
CREATE FUNCTION member(a json) RETURNS text LANGUAGE sql RETURN a ->> 'b'
CREATE FUNCTION head(a inet[]) RETURNS inet LANGUAGE sql RETURN a[1]
CREATE FUNCTION hosts() RETURNS TABLE (id int, ip inet, j json) LANGUAGE sql STABLE AS 'SELECT * FROM t'
CREATE TABLE u AS SELECT id, below(ip) AS a, to_jsonb(same(j)) AS b, member(j) AS c, rank() OVER (ORDER BY head(ARRAY[ip])) AS d FROM t
CREATE TABLE v AS SELECT max(ip) AS ip, jsonb_agg(j ORDER BY id) AS j FROM hosts()
SELECT same('{')
