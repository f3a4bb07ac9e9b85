CREATE TABLE log (a int, b text)
INSERT INTO log SELECT i % 4, 'x' FROM generate_series(1, 30) i
DELETE FROM log WHERE ctid IN (SELECT ctid FROM log WHERE a = 0 LIMIT 3)
DELETE FROM log WHERE ctid = ANY (ARRAY(SELECT ctid FROM log WHERE a = 1 LIMIT 2))
UPDATE log SET b = 'y' WHERE ctid = (SELECT max(ctid) FROM log WHERE a = 2)
DELETE FROM log WHERE ctid NOT IN (SELECT min(ctid) FROM log GROUP BY a, b)
-- The row that was inserted first is kept, also where the text of its ctid sorts last.
CREATE TABLE dup (k int, n int)
INSERT INTO dup SELECT i / 4, i FROM generate_series(1, 40) i
DELETE FROM dup a USING dup b WHERE a.ctid > b.ctid AND a.k = b.k AND a.k < 3
DELETE FROM dup a WHERE k < 6 AND a.ctid <> (SELECT min(b.ctid) FROM dup b WHERE a.k = b.k)
DELETE FROM dup a WHERE k < 8 AND EXISTS (SELECT FROM dup b WHERE b.k = a.k AND b.ctid < a.ctid)
DELETE FROM dup WHERE ctid IN (SELECT ctid FROM (SELECT ctid, row_number() OVER (PARTITION BY k ORDER BY ctid) FROM dup) s WHERE row_number > 1)
SELECT n FROM dup ORDER BY ctid DESC #read #ordered
CREATE TABLE keyed (name text, part int, n int, PRIMARY KEY (name, part))
INSERT INTO keyed SELECT 'k' || i % 3, i, i FROM generate_series(1, 20) i
DELETE FROM keyed k WHERE n > 0 AND k.ctid IN (SELECT x.ctid FROM keyed x ORDER BY n DESC LIMIT 4)
WITH batch AS (SELECT ctid FROM keyed ORDER BY n LIMIT 2 FOR UPDATE) UPDATE keyed SET n = -n FROM batch WHERE keyed.ctid = batch.ctid
MERGE INTO keyed USING (SELECT ctid AS id FROM keyed WHERE n = 5) s ON keyed.ctid = id WHEN MATCHED THEN DELETE
SELECT count(DISTINCT ctid), count(*) FROM keyed WHERE ctid BETWEEN '(0,0)'::tid AND '(4294967295,0)'::tid #read
SELECT count(keyed.ctid), count(dup.ctid) FROM keyed FULL JOIN dup ON keyed.n = dup.n #read
-- An update invalidates the ctid.
CREATE TABLE account (id bigint PRIMARY KEY, n int)
INSERT INTO account VALUES (-1, 0), (0, 0), (1, 0), (2147483647, 0), (2147483648, 0), (9223372036854775807, 0)
CREATE TEMPORARY TABLE seen AS SELECT ctid AS was FROM account
UPDATE account SET n = 1 WHERE id IN (-1, 1)
DELETE FROM account USING seen WHERE account.ctid = was
DROP TABLE seen
SELECT '(1,2)'::tid < '(10,1)', tid('(01,2)'), pg_typeof(ctid)::text FROM account #read
SELECT '(1,65536)'::tid #read
SELECT ctid FROM log, dup #read
SELECT ctid FROM (SELECT * FROM log) s #read
SELECT j.ctid FROM (log JOIN dup ON true) j #read
CREATE VIEW v AS SELECT ctid AS id FROM log #refused
