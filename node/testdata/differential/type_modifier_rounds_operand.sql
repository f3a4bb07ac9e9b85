CREATE TABLE t (k numeric(4, 1) PRIMARY KEY, c numeric(4, 1))
CREATE TABLE u (k time(0), s varchar(2), n int, PRIMARY KEY (k, s, n))
INSERT INTO t VALUES (1.5, NULL)
INSERT INTO u VALUES ('12:30:16', 'ab', 1)
UPDATE t SET c = 1 WHERE k = 1.54
DELETE FROM t WHERE k = '1.54'
DELETE FROM t WHERE k = 123456
DELETE FROM u WHERE k = '12:30:15.6' AND s = 'ab' AND n = 1
DELETE FROM u WHERE k = '12:30:16' AND s = 'ab  ' AND n = 1
DELETE FROM u WHERE k = '12:30:16' AND s = 'abc' AND n = 1
DELETE FROM u WHERE k = '12:30:16' AND s = 'ab' AND n = 99999999999
UPDATE u SET n = 2 WHERE k = '12:30:16' AND s = 'ab' AND n = 1
SELECT coalesce(c, '1.54'), ARRAY[k, '1.54'], lag(k, 1, '1.54') OVER () FROM t
SELECT k FROM t UNION ALL SELECT '1.54'
DELETE FROM t WHERE k = 1.50
