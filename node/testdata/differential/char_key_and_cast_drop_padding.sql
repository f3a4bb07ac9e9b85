CREATE TABLE t (id int PRIMARY KEY, c char(4), v varchar(5), cs char(2)[], vs varchar(3)[])
INSERT INTO t VALUES (1, '1', 'a ', '{a}', '{"1 "}'), (2, E'1\t', 'b', '{b,a}', '{1}')
CREATE TABLE u AS SELECT id, jsonb_build_object(c, 1) AS a, c::bytea AS b, c::json::text AS c, concat(greatest(c, E'1\t'), '|') AS d, concat(least(c, E'1\n'), '|') AS e FROM t
CREATE TABLE v AS SELECT jsonb_object_agg(c, id) AS a, concat(max(CASE WHEN id = 1 THEN c ELSE E'1\t' END), '|') AS b FROM t
CREATE TABLE w AS SELECT id, (v || cs)::text AS a, (vs || c)::text AS b, array_position(vs, c) AS c, array_position(cs, v::text) AS d FROM t
