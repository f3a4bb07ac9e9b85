CREATE TABLE t (id int PRIMARY KEY, a int)
INSERT INTO t VALUES (1, 10), (2, 20)
CREATE TABLE u (i interval year) #refused
SELECT interval '1.5' day #refused
SELECT '1 day 2 hours'::text::interval day #refused
SELECT interval '90' minute, interval '1.5' second, '1.26 s'::text::interval day to second(1)
SELECT rank(15) WITHIN GROUP (ORDER BY a USING >) FROM t #refused
GRANT SELECT ON t TO PUBLIC GRANTED BY CURRENT_USER #refused
UPDATE t MATCH_RECOGNIZE (ORDER BY id PATTERN (A) DEFINE A AS true) SET a = 0
SELECT * FROM (t p JOIN t q USING (id)) MATCH_RECOGNIZE (ORDER BY id PATTERN (A) DEFINE A AS true)
CREATE TABLE u AS SELECT * FROM t EMIT ON WINDOW CLOSE
