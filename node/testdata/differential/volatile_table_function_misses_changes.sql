CREATE TABLE t (id int PRIMARY KEY, n bigint)
CREATE TABLE u (id int PRIMARY KEY, n bigint)
INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)
CREATE FUNCTION below(k int) RETURNS SETOF numeric LANGUAGE sql AS 'SELECT sum(n) FROM t WHERE id <= k'
CREATE FUNCTION steady(k int) RETURNS SETOF numeric LANGUAGE sql STABLE AS 'SELECT sum(n) FROM t WHERE id <= k'
CREATE FUNCTION wrapped(k int) RETURNS SETOF numeric LANGUAGE sql STABLE AS 'SELECT v + k FROM below(9) v'
SELECT proname, provolatile FROM pg_proc WHERE proname IN ('below', 'steady')
UPDATE t SET n = (SELECT v FROM steady(t.id) v)
INSERT INTO u SELECT id, v FROM t, below(id) v
INSERT INTO t SELECT 4, v FROM below(3) v
DELETE FROM t WHERE n IN (SELECT v FROM below(1) v)
UPDATE t SET n = (SELECT v FROM below(t.id) v) WHERE id < 0 #refused
UPDATE t SET n = (SELECT v FROM wrapped(t.id) v) WHERE id < 0 #refused
INSERT INTO t SELECT id + 10, v FROM u, below(id + 10) v WHERE id < 0 #refused
WITH d AS (DELETE FROM t WHERE id < 0 RETURNING id) SELECT v FROM d, below(id) v #refused
MERGE INTO t USING u ON t.id = -u.id WHEN MATCHED THEN UPDATE SET n = (SELECT v FROM below(t.id) v) #refused
