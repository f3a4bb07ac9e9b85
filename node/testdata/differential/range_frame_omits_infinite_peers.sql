CREATE TABLE t (id int PRIMARY KEY, d date, at timestamp)
INSERT INTO t VALUES (1, 'infinity', 'infinity'), (2, '-infinity', '-infinity'), (3, '2020-01-01', '2020-01-01'), (4, '2020-01-02', '2020-01-02'), (5, 'infinity', 'infinity'), (6, NULL, NULL)
CREATE MATERIALIZED VIEW v AS SELECT id, count(*) OVER (ORDER BY at RANGE BETWEEN interval '2 days' PRECEDING AND interval '1 day' PRECEDING) FROM t
CREATE MATERIALIZED VIEW w AS SELECT id, count(*) OVER (ORDER BY d DESC RANGE BETWEEN interval '1 day' FOLLOWING AND interval '2 days' FOLLOWING) FROM t
DELETE FROM t WHERE id = 5
INSERT INTO t VALUES (7, '-infinity', '-infinity')
SELECT id, count(*) OVER (ORDER BY d RANGE BETWEEN interval '1 day' FOLLOWING AND UNBOUNDED FOLLOWING) FROM t
