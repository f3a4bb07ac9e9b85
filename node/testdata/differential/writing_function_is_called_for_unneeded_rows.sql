CREATE TABLE t (id int PRIMARY KEY, v int)
INSERT INTO t VALUES (1, 1), (2, NULL), (3, 3)
CREATE TABLE paid (id int)
CREATE FUNCTION pay(x int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN INSERT INTO paid VALUES (x); RAISE NOTICE 'note %', x; RETURN x; END $$
CREATE FUNCTION first_paid() RETURNS int LANGUAGE sql AS 'SELECT pay(id) FROM t ORDER BY id'
CREATE FUNCTION peek(x int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT v FROM t WHERE id = x); END $$
-- Other conditions and limits come first.
SELECT * FROM t, LATERAL pay(id) x WHERE v = 1
SELECT * FROM t, LATERAL (SELECT pay(id)) x (p) WHERE v = 3 AND p > 0
SELECT * FROM t JOIN t u USING (id), LATERAL pay(id) x WHERE u.v = 3
SELECT id FROM t WHERE pay(id) > 0 AND v = 1
SELECT id FROM t WHERE v = 1 AND pay(id) > 0
DELETE FROM t WHERE pay(id) < 0 AND v = 3
SELECT * FROM (SELECT pay(id) FROM t ORDER BY v LIMIT 1) s
SELECT count(*) FROM (SELECT pay(0) FROM t LIMIT 1) s
-- All of these calls are needed.
SELECT pay(id) FROM t ORDER BY v LIMIT 1
SELECT pay(id) FROM t ORDER BY id LIMIT 1 OFFSET 0
SELECT (SELECT pay(id)) FROM t WHERE v = 1
SELECT coalesce((SELECT pay(4)), 0), EXISTS (SELECT FROM pay(4))
SELECT * FROM pay(5) x WHERE x > 5 LIMIT 1
WITH c AS (SELECT id, pay(id) FROM t) SELECT * FROM c WHERE id = 1
WITH c AS (SELECT x FROM t, pay(id) x WHERE v = 1) SELECT (SELECT x FROM c) FROM t
DO $$ DECLARE n int; BEGIN n := (SELECT pay(6)); SELECT pay(id) INTO n FROM t WHERE v = 1; SELECT peek(id) INTO n FROM t; END $$
SELECT CASE WHEN id = 1 THEN (SELECT peek(id)) END FROM t
UPDATE t SET v = 1 WHERE pay(id) > 0 AND v = 1
-- PostgreSQL would make fewer calls than Weir.
SELECT CASE WHEN id = 1 THEN (SELECT pay(id)) END FROM t #refused
SELECT coalesce((SELECT 1), (SELECT pay(0))) #refused
WITH c AS (SELECT pay(0)) SELECT coalesce((SELECT 1), (TABLE c)) #refused
SELECT id FROM t WHERE id = 9 AND EXISTS (SELECT pay(0)) #refused
SELECT EXISTS (SELECT FROM t WHERE pay(id) > 0) #refused
UPDATE t SET v = (SELECT pay(0)) WHERE id = 9 #refused
MERGE INTO t USING (VALUES (1)) s (i) ON id = i WHEN NOT MATCHED THEN INSERT VALUES ((SELECT pay(i))) #refused
SELECT * FROM (SELECT id, pay(id) FROM t) s WHERE id = 1 #refused
SELECT * FROM t LEFT JOIN LATERAL pay(id) x ON true WHERE id = 1 #refused
SELECT * FROM t, LATERAL pay(id) x WHERE id IN (SELECT 1) #refused
SELECT id FROM t WHERE pay(id) > 0 LIMIT 1 #refused
SELECT * FROM t, LATERAL pay(id) x LIMIT 1 #refused
SELECT 1 UNION ALL SELECT pay(0) LIMIT 1 #refused
DO $$ DECLARE n int; BEGIN SELECT pay(id) INTO n FROM t; END $$ #refused
SELECT first_paid() #refused
-- PostgreSQL would make more calls.
SELECT pay(id) FROM t ORDER BY id OFFSET 1 #refused
