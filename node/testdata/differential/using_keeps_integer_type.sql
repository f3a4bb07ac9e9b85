CREATE TABLE a (k int, d date, x int)
CREATE TABLE b (k numeric, d timestamp, y int)
CREATE TABLE c (k numeric(8,2), z int)
INSERT INTO a VALUES (1, '2024-01-01', 1), (3, '2024-01-03', 2)
INSERT INTO b VALUES (1.0, '2024-01-01', 3), (5, '2024-01-05 10:00', 4)
INSERT INTO c VALUES (1, 5), (7, 6)
SELECT *, k / 2, a.k / 2 FROM a NATURAL JOIN b
SELECT *, k / 2, a.k / 2 FROM a JOIN c USING (k)
SELECT *, k / 2 FROM a LEFT JOIN b USING (k, d)
SELECT *, k / 2 FROM b RIGHT JOIN a USING (d, k)
SELECT * FROM a FULL JOIN b USING (k, d)
SELECT * FROM a JOIN c USING (k) LEFT JOIN (SELECT 1::float8 AS k) f USING (k)
SELECT j.*, j.k / 2 FROM (a LEFT JOIN c USING (k)) j
SELECT u.k / 2 FROM b, a JOIN c USING (k) AS u
SELECT k / 2 FROM a a0, LATERAL (SELECT a0.k) l JOIN c USING (k) #refused
SELECT l.k, (SELECT max(k / 2) FROM a JOIN c USING (k) WHERE x <= a0.x) FROM a a0, LATERAL (SELECT a0.k) l JOIN c USING (k)
CREATE MATERIALIZED VIEW mv AS SELECT k, sum(k / 2) FROM a LEFT JOIN c USING (k) GROUP BY k
UPDATE b SET y = u.k * 10 / 4 FROM a JOIN c USING (k) AS u
CREATE TABLE narrow (k smallint PRIMARY KEY, x int)
CREATE TABLE wide (k bigint, y int)
INSERT INTO narrow VALUES (200, 1), (3, 2)
INSERT INTO wide VALUES (200, 1), (100000, 2)
SELECT k * k, k << 20, to_hex(-k) FROM narrow JOIN wide USING (k)
SELECT k * k, k << 20 FROM narrow LEFT JOIN wide USING (k)
SELECT k * k FROM wide RIGHT JOIN narrow USING (k) WHERE k = 200
SELECT k, x, count(y) FROM narrow LEFT JOIN wide USING (k) GROUP BY narrow.k
SELECT k, count(*) FROM a LEFT JOIN c USING (k) LEFT JOIN (SELECT 1::float8 AS k) f USING (k) GROUP BY a.k
SELECT k FROM narrow LEFT JOIN wide USING (k) GROUP BY y
CREATE MATERIALIZED VIEW squares AS SELECT k * k, count(y) FROM narrow LEFT JOIN wide USING (k) GROUP BY narrow.k
DELETE FROM wide WHERE y = 1
