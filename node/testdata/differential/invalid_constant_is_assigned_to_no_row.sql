CREATE TABLE t (id int PRIMARY KEY, n smallint, code varchar(3), note text);
CREATE TABLE u (id int);
ALTER TABLE t ALTER note TYPE varchar(3) USING upper('long');
UPDATE t SET code = 'long'::text;
UPDATE t SET n = 1 / 0 WHERE id = 1;
UPDATE t SET (n, code) = (40000 + 1, 'a') FROM u WHERE u.id = t.id;
WITH w AS (UPDATE t SET code = repeat('a', 4) RETURNING id) SELECT count(*) FROM w;
INSERT INTO t (id, code) SELECT id, 'long'::text FROM u;
INSERT INTO t (id, n) SELECT id, 1 / 0 FROM u ORDER BY id;
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET code = 'long'::text;
MERGE INTO t USING u ON u.id = t.id WHEN MATCHED THEN UPDATE SET n = 1 / 0;
MERGE INTO t USING u ON u.id = t.id WHEN NOT MATCHED THEN INSERT VALUES (u.id, 1 / 0);
-- These are valid, or not constant.
UPDATE t SET n = CASE WHEN false THEN 1 / 0 ELSE 1 END, code = 'abc  '::text;
UPDATE t SET n = coalesce(1, 1 / 0), code = now()::text;
UPDATE t SET n = id / 0;
ALTER TABLE t ALTER note TYPE varchar(4) USING upper('long');
-- A parameter has no value until the statement is executed.
PREPARE divide (int) AS UPDATE t SET n = 1 / coalesce($1, 0);
EXECUTE divide (1);
EXECUTE divide (0);
DEALLOCATE divide;
