CREATE TABLE t (id int PRIMARY KEY, r real, d date)
INSERT INTO t VALUES (1, 1.1, '2020-01-01')
SELECT r IN (1.1 + 0, 2), r IN (1.1::numeric(3, 1), 2), r IN (1.1 * id, 2), r IN ('1.1', 2::float8) FROM t
SELECT d IN ('2020-01-01 10:00', timestamp '2020-01-05'), d IN ('2020-01-01 10:00', '2020-01-05') FROM t
SELECT '2020-01-01 10:00' IN (date '2020-01-01', timestamp '2020-01-05')
SELECT d IN ('2020-01-01 00:00:00.2', '2020-01-05'::timestamp(0)) FROM t
DELETE FROM t WHERE d IN ('2020-01-01 10:00', now())
