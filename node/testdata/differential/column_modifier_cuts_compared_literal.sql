CREATE TABLE t (id int PRIMARY KEY, v varchar(3), c char(3), n numeric(4, 1), lo timestamp(0), d date, b varbit(2), times timestamp(0)[])
INSERT INTO t VALUES (1, 'abc', 'abc', 1.3, '2024-01-01 10:00:01', '2024-01-01', '10', '{2024-01-01 10:00:01}')
CREATE TABLE u AS SELECT 'abcd' IN (v, c) AS a, '1.26' IN (n) AS b, '2024-01-01 10:00:00.6' BETWEEN lo AND lo AS c, '2024-01-01 11:00' BETWEEN d AND lo AS d, 'abcd' IN (SELECT v) AS e, b = '101' AS f, coalesce('{2024-01-01 10:00:00.6}', times) AS g FROM t
SELECT c IN ('abc '::text, 'x'::text), c IN ('abc '::text), 'a' IN ('a', 'b'), NULL IN (id, 2), '2' BETWEEN '1' AND id FROM t
