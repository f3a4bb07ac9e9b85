CREATE TABLE item (id int PRIMARY KEY, code text, EXCLUDE (code WITH =))
INSERT INTO item VALUES (1, 'a'), (2, NULL), (3, NULL)
INSERT INTO item VALUES (4, 'a')
INSERT INTO item VALUES (4, 'a'), (5, 'b') ON CONFLICT DO NOTHING RETURNING id
INSERT INTO item VALUES (4, 'a') ON CONFLICT ON CONSTRAINT item_code_excl DO NOTHING
INSERT INTO item VALUES (4, 'a') ON CONFLICT ON CONSTRAINT item_code_excl DO UPDATE SET id = 9
INSERT INTO item VALUES (4, 'a') ON CONFLICT (code) DO NOTHING
CREATE TABLE child (code text REFERENCES item (code))
DROP INDEX item_code_excl
ALTER TABLE item VALIDATE CONSTRAINT item_code_excl
ALTER TABLE item ADD EXCLUDE (id WITH =) NOT VALID
ALTER TABLE item ADD EXCLUDE USING gin (id WITH =)
ALTER TABLE item ADD EXCLUDE USING nothing (id WITH =)
ALTER TABLE item ADD EXCLUDE USING hash (id WITH =, code WITH =)
ALTER TABLE item ADD EXCLUDE (missing WITH =)
ALTER TABLE item ADD EXCLUDE (int4range(id, id + 1) WITH &&)
ALTER TABLE item ADD CONSTRAINT parity EXCLUDE ((id % 2) WITH =)
ALTER TABLE item ADD CONSTRAINT lowered EXCLUDE USING hash (lower(code) WITH =) WHERE (id > 0)
INSERT INTO item VALUES (-1, 'A')
UPDATE item SET id = 7 WHERE id = -1
ALTER TABLE item DROP CONSTRAINT lowered
UPDATE item SET id = 7 WHERE id = -1
-- Bounds that touch, are missing, or enclose nothing.
CREATE TABLE span (id int PRIMARY KEY, r numrange, EXCLUDE USING gist (r WITH &&))
INSERT INTO span VALUES (1, '[1,2)'), (2, '[2,3]'), (3, '(3,4)'), (4, '[4,4]'), (5, 'empty'), (6, 'empty'), (7, NULL)
INSERT INTO span VALUES (8, '[3,3]')
INSERT INTO span VALUES (8, '(0,1.0]')
INSERT INTO span VALUES (8, '[4.00,5)')
INSERT INTO span VALUES (8, '(1.2,1.3)')
INSERT INTO span VALUES (8, '(,)')
INSERT INTO span VALUES (8, '(,1)'), (9, '(4,)')
INSERT INTO span VALUES (10, '[900,901)')
INSERT INTO span VALUES (10, '[-901,-900)')
UPDATE span SET r = '[1,1.5)' WHERE id = 1
UPDATE span SET r = '[1,2]' WHERE id = 1
UPDATE span SET id = id + 100
DELETE FROM span WHERE id = 102
MERGE INTO span USING (VALUES (1, numrange(2, 3))) v (id, r) ON span.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.r)
MERGE INTO span USING (VALUES (2, numrange(2.5, 3))) v (id, r) ON span.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.r)
ALTER TABLE span ALTER r TYPE int4range USING int4range(id, id + 2)
ALTER TABLE span ALTER r TYPE int4range USING int4range(id, id + 1)
INSERT INTO span VALUES (2, '[1,2)')
CREATE TABLE copied (LIKE span INCLUDING ALL)
INSERT INTO copied VALUES (1, '[1,5)'), (2, '[4,6)')
TRUNCATE span
INSERT INTO span VALUES (2, '[1,2)')
CREATE TABLE shift (id int, m int4multirange, EXCLUDE USING gist (m WITH &&))
INSERT INTO shift VALUES (1, '{[1,3),[7,9)}'), (2, '{[3,5),[9,10)}'), (3, '{}')
INSERT INTO shift VALUES (4, '{[5,6),[8,9)}')
DELETE FROM shift WHERE id = 1
INSERT INTO shift VALUES (4, '{[5,6),[8,9)}')
-- A group for each meter, an expression, and a predicate.
CREATE EXTENSION IF NOT EXISTS btree_gist
CREATE TABLE tariff (id int PRIMARY KEY, meter int, since timestamptz, until timestamptz, void bool DEFAULT false)
INSERT INTO tariff VALUES (1, 1, '2024-01-01Z', '2024-03-01Z'), (2, 1, '2024-02-01Z', NULL), (3, 2, '2024-01-01Z', NULL)
ALTER TABLE tariff ADD EXCLUDE USING gist (meter WITH =, tstzrange(since, until) WITH &&) WHERE (NOT void)
UPDATE tariff SET void = true WHERE id = 1
ALTER TABLE tariff ADD EXCLUDE USING gist (meter WITH =, tstzrange(since, until) WITH &&) WHERE (NOT void)
UPDATE tariff SET void = false
INSERT INTO tariff VALUES (4, 1, '2024-01-01Z', '2024-02-01Z'), (5, NULL, NULL, NULL), (6, NULL, NULL, NULL)
INSERT INTO tariff VALUES (7, 3, '2024-02-01Z', '2024-01-01Z')
INSERT INTO tariff VALUES (7, 2, '2030-01-01Z', NULL), (8, 3, NULL, NULL), (9, 3, NULL, NULL) ON CONFLICT DO NOTHING RETURNING id
INSERT INTO tariff VALUES (4, 1, '2020-01-01Z', '2021-01-01Z') ON CONFLICT (id) DO UPDATE SET until = NULL
SELECT conname, contype, conkey::text, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'x'
SELECT indisunique, indisexclusion, amname FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam WHERE indrelid = 'tariff'::regclass
SELECT constraint_name FROM information_schema.table_constraints WHERE table_name = 'tariff' AND constraint_type <> 'CHECK'
ALTER TABLE tariff DROP COLUMN void
ALTER TABLE tariff DROP COLUMN until
ALTER TABLE tariff DROP COLUMN void CASCADE
INSERT INTO tariff VALUES (10, 2, NULL, NULL)
-- Deferred checks.
CREATE TABLE slot (id int PRIMARY KEY, r int4range, CONSTRAINT apart EXCLUDE USING gist (r WITH &&) DEFERRABLE)
INSERT INTO slot VALUES (1, '[1,100)'), (2, '[100,200)')
UPDATE slot SET r = int4range(lower(r) + 50, upper(r) + 50)
INSERT INTO slot VALUES (3, '[60,70)')
INSERT INTO slot VALUES (3, '[60,70)') ON CONFLICT ON CONSTRAINT apart DO NOTHING
BEGIN
SET CONSTRAINTS apart DEFERRED
UPDATE slot SET r = '[51,200)' WHERE id = 1
UPDATE slot SET r = '[200,300)' WHERE id = 2
COMMIT
-- Row 3 hides row 1 from the seek of row 4, and is gone when the checks run.
BEGIN
SET CONSTRAINTS ALL DEFERRED
INSERT INTO slot VALUES (3, '[80,90)')
INSERT INTO slot VALUES (4, '[60,70)')
DELETE FROM slot WHERE id = 3
COMMIT
CREATE FUNCTION tries() RETURNS text LANGUAGE plpgsql AS $$ BEGIN INSERT INTO slot VALUES (5, '[1,60)'); RETURN 'added'; EXCEPTION WHEN exclusion_violation THEN RETURN SQLERRM; END $$
SELECT tries()
