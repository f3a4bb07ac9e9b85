CREATE TABLE t (id int PRIMARY KEY, a int[], m mood[], c char(3)[])
INSERT INTO t (id, a) VALUES (1, '{1}'), (2, '[0:0]={1}'), (3, '[2:2]={1}'), (4, '[-1:-1]={1}'), (5, '{{1}}'), (6, '{}'), (7, NULL), (8, '[-2147483647:-2147483647]={1}'), (9, '[0:1]={1,0}'), (10, '{1,0}'), (11, '{0}'), (12, '{1}'), (13, '[0:0][0:0]={{1}}')
UPDATE t SET m = CASE id WHEN 1 THEN '{ok}'::mood[] WHEN 2 THEN '[0:0]={ok}' WHEN 3 THEN '{happy}' WHEN 4 THEN '[0:0]={sad}' END, c = CASE id WHEN 1 THEN '{a}'::char(3)[] WHEN 2 THEN '[0:0]={a}' END
CREATE TABLE pairs AS SELECT x.id AS i, y.id AS j, x.a < y.a AS lt, x.a <= y.a AS le, x.a > y.a AS gt, x.a >= y.a AS ge, greatest(x.a, y.a, '{0}') AS g, least(x.a, y.a) AS l, (0, x.a) < (0, y.a) AS rowwise, x.m < y.m AS enums, x.c < y.c AS chars FROM t x, t y WHERE x.id < 11 AND y.id <> 12
CREATE TABLE records AS SELECT x.id AS i, y.id AS j, x.r < y.r AS lt FROM (SELECT id, ROW(1, a) AS r FROM t) x, (SELECT id, ROW(1, a) AS r FROM t WHERE id < 5) y
CREATE TABLE sorted AS SELECT array_agg(id ORDER BY a, id) AS up, array_agg(id ORDER BY a DESC, id) AS down, array_agg(id ORDER BY ROW(0, a), id) AS byrow, array_agg(id ORDER BY m, id) AS enums FROM t
CREATE TABLE extremes AS SELECT min(a) AS lo, max(a) AS hi, min(m) AS m, min(c) AS c, mode() WITHIN GROUP (ORDER BY a) AS mode, percentile_disc(0.3) WITHIN GROUP (ORDER BY a) AS p, percentile_disc(0.6) WITHIN GROUP (ORDER BY a) AS q FROM t WHERE id IN (1, 2, 4)
CREATE TABLE stacked AS SELECT jsonb_agg(DISTINCT a) AS j, count(DISTINCT a) AS n FROM t
CREATE TABLE windows AS SELECT id, rank() OVER (ORDER BY a) AS r, min(a) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING) AS lo FROM t
CREATE TABLE firsts AS SELECT id FROM t WHERE id < 5 ORDER BY a LIMIT 2
CREATE TABLE picked AS SELECT DISTINCT ON (cardinality(a)) id FROM t ORDER BY cardinality(a), a DESC, id
CREATE TABLE quantified AS SELECT id, a < ANY (SELECT a FROM t WHERE id = 1) AS one, a >= ALL (SELECT a FROM t WHERE id IN (1, 2)) AS every FROM t
CREATE TABLE k (a int[] PRIMARY KEY, n int DEFAULT 0, CHECK (a > '[-5:-5]={1}'))
INSERT INTO k VALUES ('{1}'), ('[0:0]={1}'), ('[-1:-1]={1}'), ('[2:2]={1}'), ('{1,2}')
INSERT INTO k VALUES ('[-6:-6]={1}')
UPDATE k SET n = n + 1 WHERE a < '{1}'
UPDATE k SET n = n + 10 WHERE a > '[0:0]={1}'
UPDATE k SET n = n + 100 WHERE '[0:0]={1}' >= a
UPDATE k SET n = n + 1000 WHERE a BETWEEN '[-1:-1]={1}' AND '{1}'
DELETE FROM k WHERE a = (SELECT min(a) FROM k)
SELECT a FROM k ORDER BY a LIMIT 2
CREATE MATERIALIZED VIEW least_of AS SELECT min(a) AS a FROM t WHERE id IN (1, 2)
SELECT * FROM least_of
