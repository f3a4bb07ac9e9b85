CREATE TABLE t (id int PRIMARY KEY, a int[], j jsonb, n numeric, at timestamptz, f float8[])
INSERT INTO t VALUES (1, '{1}', 'null', 1.50, '2024-01-01 00:00+00', '{0.1,NaN}'), (2, '[0:0]={1}', NULL, 1.50, '2024-01-01 00:00+00', '{1e300}'), (3, '{1}', '1', 2, NULL, '{1e300}'), (4, '{0,5}', '1', 2, NULL, NULL), (5, NULL, '"x"', NULL, NULL, '{}')
CREATE TABLE u AS SELECT jsonb_agg(DISTINCT a) AS a, jsonb_agg(DISTINCT ROW(j)) AS j, jsonb_agg(DISTINCT f) AS f, jsonb_agg(DISTINCT a ORDER BY a DESC) AS down FROM t
CREATE TABLE w AS SELECT jsonb_agg(DISTINCT s) AS s, jsonb_agg(DISTINCT s) FILTER (WHERE false) AS nothing, jsonb_array_length(jsonb_agg(DISTINCT s)) AS n FROM (SELECT n, at FROM t) s
SELECT id % 2, jsonb_agg(DISTINCT a) FROM t GROUP BY 1 ORDER BY 1
SELECT jsonb_agg(DISTINCT jsonb_build_object('n', n)), jsonb_agg(DISTINCT n) FROM t
CREATE TABLE floats AS SELECT jsonb_agg(DISTINCT x ORDER BY x) AS j FROM unnest('{NaN,1,-Infinity}'::float8[]) x
