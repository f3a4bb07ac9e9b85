CREATE TABLE t (id int PRIMARY KEY, n numeric(6, 2), f float8, r real, c char(4), v varchar(5), s text, d date)
INSERT INTO t VALUES (2, 2.5, 0.5, 0.1, 'a', 'b ', 'x', '2024-01-01'), (0, 0, 0, 0, 'x', 'x ', 'x', NULL)
CREATE TABLE u AS SELECT id, 7 / nullif(id, 0.0) AS a, 7 / nullif(id, f) AS b, 7 / nullif(id, 0::bigint) AS c, nullif(n, f) AS d, nullif(r, f) AS e, nullif('1.255', n) AS f, nullif(d, timestamp '2000-01-01') AS g FROM t
SELECT id, concat(nullif(c, s), '|'), nullif(v, c)::text, concat(nullif('longer', c), '|'), concat(nullif(c, v), '|') FROM t ORDER BY id
