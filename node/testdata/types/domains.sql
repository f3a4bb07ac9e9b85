CREATE DOMAIN pos AS int CHECK (VALUE > 0)
CREATE DOMAIN small AS pos NOT NULL DEFAULT 5 CONSTRAINT below CHECK (VALUE < 10)
CREATE DOMAIN code AS varchar(3) CHECK (VALUE ~ '^[a-z]+$')
CREATE DOMAIN few AS pos[] CHECK (cardinality(VALUE) <= 2)
CREATE DOMAIN good AS mood CHECK (VALUE <> 'sad')
CREATE TYPE line_item AS (n pos, c code)
CREATE DOMAIN big_item AS line_item CHECK ((VALUE).n > 5)
CREATE DOMAIN pos AS text
CREATE DOMAIN bad AS int CHECK (other > 0)
CREATE DOMAIN bad AS int NOT NULL NULL
CREATE DOMAIN bad AS int UNIQUE
CREATE DOMAIN bad AS int DEFAULT 'x'
-- Casts
SELECT 1::pos, NULL::pos, '2'::small + 1, 'abcd'::code, '{1,2}'::few, ARRAY[1, NULL]::pos[], 'ok'::good, (6, 'a')::big_item, pg_typeof(1::small)::text
SELECT 0::pos
SELECT 0::small
SELECT 10::small
SELECT NULL::small
SELECT '{1,0}'::pos[]
SELECT '{1,NULL}'::small[]
SELECT '{1,2,3}'::few
SELECT '{0}'::few
SELECT 'sad'::good
SELECT (0, 'a')::line_item
SELECT '(1,A)'::line_item
SELECT '{"(0,a)"}'::line_item[]
SELECT (5, 'a')::big_item
SELECT 1::pos(3)
SELECT n::pos FROM generate_series(1, 3) n
SELECT n::pos FROM generate_series(0, 3) n
SELECT CASE WHEN n > 0 THEN n::pos END FROM generate_series(0, 3) n
SELECT jsonb_populate_record(NULL::line_item, '{"n": 0}')
-- Columns
CREATE TABLE t (id pos PRIMARY KEY, s small, o small DEFAULT 7, c code, f few, ps pos[], item line_item, items line_item[])
INSERT INTO t (id) VALUES (1)
INSERT INTO t VALUES (2, DEFAULT, 1, 'ab', '{1}', '{1,2,3}', (1, 'a'), '{"(1,a)"}')
INSERT INTO t (id) VALUES (0)
INSERT INTO t (id, s) VALUES (3, NULL)
INSERT INTO t (id, c) VALUES (3, 'abcd')
INSERT INTO t (id, c) VALUES (3, 'A')
INSERT INTO t (id, item.n) VALUES (3, 0)
INSERT INTO t (id, s) SELECT n, n FROM generate_series(8, 10) n
UPDATE t SET s = s + 5
UPDATE t SET f[3] = 1
UPDATE t SET ps[1] = 0
UPDATE t SET items[1].c = 'A'
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET s = 0
MERGE INTO t USING (VALUES (1)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET s = 11
SELECT *, pg_typeof(s)::text, pg_typeof(ps)::text, pg_typeof(f)::text, pg_typeof((item).n)::text, pg_typeof(s + 1)::text FROM t
CREATE TABLE copied (LIKE t)
INSERT INTO copied (id) VALUES (1) RETURNING *
INSERT INTO copied (id) VALUES (-1)
DROP TABLE copied
-- ALTER TABLE
ALTER TABLE t ADD COLUMN more small
ALTER TABLE t ADD COLUMN worse small DEFAULT NULL
ALTER TABLE t ADD COLUMN plain int DEFAULT -1
ALTER TABLE t ALTER COLUMN plain TYPE pos
ALTER TABLE t ALTER COLUMN plain TYPE pos USING -plain
UPDATE t SET plain = 0
ALTER TABLE t ALTER COLUMN more TYPE bigint
UPDATE t SET more = 100
ALTER TABLE t ALTER COLUMN o DROP DEFAULT
ALTER TABLE t RENAME COLUMN s TO size
ALTER TABLE t DROP COLUMN c
INSERT INTO t (id, plain) VALUES (4, 1) RETURNING *
UPDATE t SET size = 10
-- ALTER DOMAIN. PostgreSQL cannot validate the elements of arrays.
ALTER TABLE t DROP COLUMN f, DROP COLUMN ps, DROP COLUMN items, DROP COLUMN item
DROP DOMAIN few, big_item
ALTER DOMAIN small SET DEFAULT 6
INSERT INTO t (id, plain) VALUES (5, 1) RETURNING size, o
ALTER DOMAIN small DROP DEFAULT
INSERT INTO t (id, plain) VALUES (6, 1)
ALTER DOMAIN small DROP NOT NULL
INSERT INTO t (id, plain) VALUES (6, 1)
ALTER DOMAIN small SET NOT NULL
ALTER DOMAIN pos ADD CHECK (VALUE < 3)
ALTER DOMAIN pos ADD CONSTRAINT limited CHECK (VALUE < 50)
ALTER DOMAIN pos ADD CONSTRAINT limited CHECK (VALUE < 60)
UPDATE t SET id = 50 WHERE id = 1
SELECT 50::pos
ALTER DOMAIN pos RENAME CONSTRAINT limited TO ceiling
ALTER DOMAIN pos VALIDATE CONSTRAINT ceiling
ALTER DOMAIN pos DROP CONSTRAINT limited
ALTER DOMAIN pos DROP CONSTRAINT IF EXISTS limited
BEGIN
SAVEPOINT before
ALTER DOMAIN pos DROP CONSTRAINT ceiling
UPDATE t SET id = 50 WHERE id = 1
ROLLBACK TO before
COMMIT
UPDATE t SET id = 50 WHERE id = 1
ALTER DOMAIN pos RENAME TO positive
ALTER DOMAIN line_item SET NOT NULL
COMMENT ON DOMAIN positive IS 'above 0'
SELECT * FROM t
-- Functions
CREATE FUNCTION half(n positive) RETURNS positive LANGUAGE sql IMMUTABLE RETURN n / 2
SELECT half(4)
SELECT half(0)
SELECT half(1)
CREATE FUNCTION less(n int) RETURNS text LANGUAGE plpgsql AS $$DECLARE v positive := 1; name text; BEGIN v := n - 1; RETURN v; EXCEPTION WHEN check_violation THEN GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME; RETURN name; END$$
SELECT less(1), less(2)
CREATE FUNCTION is_even(n int) RETURNS bool LANGUAGE sql IMMUTABLE RETURN n % 2 = 0
CREATE DOMAIN even AS int CHECK (is_even(VALUE))
SELECT 3::even
DROP FUNCTION is_even
-- DROP
DROP DOMAIN positive
DROP TYPE mood
CREATE VIEW evens AS SELECT id::even FROM t WHERE id % 2 = 0
SELECT * FROM evens
DROP DOMAIN even
DROP DOMAIN even CASCADE
SELECT * FROM evens
DROP TABLE t
DROP DOMAIN small, good
DROP DOMAIN IF EXISTS small
