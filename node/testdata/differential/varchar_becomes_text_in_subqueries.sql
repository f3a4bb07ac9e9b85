CREATE TABLE t (id int PRIMARY KEY, a int, c char(3), s text)
INSERT INTO t VALUES (1, 1, 'a', 'a '), (2, 1, 'b', 'b'), (3, NULL, NULL, NULL), (4, 7, 'c', 'd')
SELECT id, s::varchar IN (SELECT c FROM t), (s::varchar, 1) IN (SELECT c, 1 FROM t) FROM t
WITH w AS (SELECT s::varchar x FROM t) SELECT count(*) FROM w, t WHERE x = c
SELECT count(*) FROM (SELECT s::varchar x FROM t LIMIT 5) w, t WHERE x = c
SELECT count(*) FROM (SELECT DISTINCT s::varchar x FROM t) w, t WHERE x = c
SELECT count(*) FROM (SELECT DISTINCT ON (id) s::varchar x FROM t) w, t WHERE x = c
SELECT count(*) FROM (SELECT s::varchar x FROM t ORDER BY 1) w, t WHERE x = c
