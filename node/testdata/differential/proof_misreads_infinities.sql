CREATE TABLE t (id int PRIMARY KEY, x float8, at timestamp, d date)
INSERT INTO t VALUES (1, '-Infinity', '-infinity', '-infinity'), (2, 0, '2024-01-01', '2024-01-01'), (3, 'Infinity', 'infinity', 'infinity'), (4, 'NaN', NULL, '290000-01-01')
SELECT jsonb_agg(at ORDER BY id), jsonb_object_agg(id, at::timestamptz) FROM t
SELECT id, count(*) OVER (ORDER BY x RANGE BETWEEN 'Infinity' PRECEDING AND 'Infinity' FOLLOWING) FROM t
SELECT id, count(*) OVER (ORDER BY d RANGE BETWEEN '1 day' PRECEDING AND '1 day' FOLLOWING) FROM t
