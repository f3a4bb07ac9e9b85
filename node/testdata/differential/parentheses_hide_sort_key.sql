CREATE TABLE t (id int PRIMARY KEY, b int)
INSERT INTO t VALUES (1, 30), (2, 20), (3, 10)
SELECT b, id FROM t ORDER BY (2) #ordered
SELECT -id AS b, b AS id FROM t ORDER BY ((id)) DESC #ordered
SELECT b AS z, id FROM t UNION SELECT 0, 9 ORDER BY (z) DESC #ordered
CREATE TABLE u AS SELECT b, id FROM t ORDER BY (2) LIMIT 1
CREATE TABLE v AS SELECT -(2147483648) AS a, (ARRAY['1', '2'])::int[] AS b, (ARRAY[])::int[] AS c, (ARRAY[1.5, '2.25'])::numeric(3, 1)[] AS d
