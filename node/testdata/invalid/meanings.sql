-- TestMeaningsEqualPostgres compares the rows or the SQLSTATE of each line.
CREATE TABLE t (id serial PRIMARY KEY, c char(3), p numeric(5, 2), ps numeric(5, 2)[], r text); INSERT INTO t (c, p, ps, r) VALUES ('a', 1, '{1}', 'a)')
SELECT c = 'a ' COLLATE "C", 'a ' COLLATE "C" > c, c::text = 'a ' COLLATE "C", c = 'a '::text COLLATE "C" FROM t
SELECT c IN ('a ' COLLATE "C", 'b'), c BETWEEN 'a ' COLLATE "C" AND 'b', c IS DISTINCT FROM 'a ' COLLATE "default" FROM t
SELECT CASE c WHEN 'a ' COLLATE "C" THEN 1 END, nullif(c, 'a ' COLLATE "C") FROM t
SELECT c = 'a '::varchar(3) COLLATE "C", c = 'a '::varchar COLLATE "C" FROM t
-- Regular expressions.
SELECT 'a)' ~ 'a)'
SELECT '"a)"'::jsonb @? '$ ? (@ like_regex "a)")'
SELECT jsonb_path_query(to_jsonb(r), ('$ ? (@ like_regex "' || r || '")')::jsonpath) FROM t
SELECT to_jsonb(t) #> ARRAY[left(r, 0) || 'r'], to_jsonb(t) #>> ARRAY[r] FROM t
SELECT jsonb_path_match_tz(to_jsonb(r), '$ like_regex "a)"') FROM t
SELECT to_jsonb(r) @@ '$ like_regex "a)" flag "q"', jsonb_path_exists(to_jsonb(r), '$ ? (@ like_regex "(a)[)]")') FROM t
SELECT r ~* r FROM t
SELECT r COLLATE "C" ~ r FROM t
SELECT r ~ ANY (ARRAY[r]) FROM t
SELECT regexp_matches(r, r) FROM t
SELECT regexp_replace(r, '[(])', '') FROM t
SELECT r SIMILAR TO r FROM t
SELECT r ~ 'a\)', r ~ '(a)[)]', regexp_like(r, r, 'q'), r ~ ('***=' || r), 'É' ~* ('é' || left(r, 0)) FROM t
-- Parameters that are declared as an enum.
CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy'); CREATE TABLE compared (less bool, m mood)
PREPARE reads (mood, mood) AS SELECT $1 < $2, greatest($1, $2)
EXECUTE reads ('sad', 'happy')
PREPARE lists (mood[], mood[]) AS SELECT $1 < $2
EXECUTE lists ('{sad}', '{happy}')
PREPARE writes (mood, mood) AS INSERT INTO compared VALUES ($1 < $2, $2)
EXECUTE writes ('sad', 'happy')
TABLE compared
PREPARE finds (mood, mood[]) AS SELECT count(*) FROM compared WHERE m = $1 AND m = ANY ($2)
EXECUTE finds ('happy', '{ok,happy}')
EXECUTE writes (NULL, NULL)
EXECUTE writes ('sad', 'nothing')
-- Modifiers.
CREATE TABLE kept AS SELECT ps[1:1] AS a, ARRAY(SELECT p FROM t) AS b, coalesce(p, NULL) AS c, coalesce(NULL, p, p) AS d, coalesce(p, NULL, '1') AS e, (SELECT array_agg(p) AS "array" FROM t) AS f, coalesce((SELECT max(p) FROM t), NULL) AS g, CASE WHEN true THEN p + 1 END AS h FROM t
INSERT INTO kept VALUES ('{1.234}', '{1.234}', 1.234, 1.234, 1.234, '{1.234}', 1.234, 1.234) RETURNING *
-- Domains in records.
CREATE DOMAIN positive AS int CHECK (VALUE > 0)
DO $$ DECLARE r record; BEGIN SELECT 1::positive AS n INTO r; r.n := 0; END $$
DO $$ DECLARE r record; BEGIN SELECT 1::positive AS n, 1 AS m INTO r; r.m := 0; r.n := 2; END $$
DO $$ DECLARE r record; BEGIN SELECT id::positive AS n INTO r FROM t; r.n := 0; END $$
DO $$ DECLARE r record; BEGIN SELECT 1::positive::int AS n INTO r; r.n := 0; END $$
-- Deferred triggers take turns with deferred foreign keys, by row and by name.
CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (id int PRIMARY KEY REFERENCES parent INITIALLY DEFERRED)
CREATE FUNCTION adopt() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO parent VALUES (new.id + tg_argv[0]::int); RETURN NULL; END'
CREATE FUNCTION tidy() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM child WHERE id = old.id; RETURN NULL; END'
CREATE CONSTRAINT TRIGGER "A" AFTER INSERT ON child INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION adopt(0)
INSERT INTO child VALUES (1), (2), (3)
DROP TRIGGER "A" ON child; CREATE CONSTRAINT TRIGGER z AFTER INSERT ON child INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION adopt(1)
INSERT INTO child VALUES (10), (11)
INSERT INTO parent VALUES (10); INSERT INTO child VALUES (10), (11)
CREATE CONSTRAINT TRIGGER z AFTER DELETE ON parent INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tidy()
DELETE FROM parent WHERE id < 3
DROP TRIGGER z ON parent; CREATE CONSTRAINT TRIGGER "A" AFTER DELETE ON parent INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tidy()
DELETE FROM parent WHERE id < 3
SELECT id FROM child ORDER BY id
-- Unknown names.
SELECT 'nothing'::text::regclass
SELECT c::text::regclass FROM t
SELECT to_regclass(c) IS NULL, NULL::text::regclass IS NULL, 0::regclass::oid, 't'::text::regclass::text FROM t
SELECT 'nothing'::regtype
SELECT 'nothing'::regproc
SELECT 'nothing'::regnamespace
SELECT has_function_privilege('nothing()', 'execute')
SELECT has_function_privilege('tidy()', 'execute'), has_function_privilege(NULL::text, 'execute')
SELECT has_table_privilege('nothing', 'select')
SELECT has_table_privilege('nobody', 't', 'select')
SELECT has_table_privilege('t', 'nothing')
SELECT has_schema_privilege('nothing', 'usage')
SELECT has_column_privilege('t', 'nothing', 'select')
SELECT has_column_privilege('t', 'c', 'select'), has_column_privilege('pg_class', 'relname', 'select') IS NOT NULL
SELECT pg_get_serial_sequence('t', 'nothing')
SELECT pg_get_serial_sequence('nothing', 'id')
SELECT pg_get_serial_sequence('public."t"', 'id'), pg_get_serial_sequence('T', 'c')
-- Floats as keys.
SELECT jsonb_object_agg(x, 1) FROM (VALUES (1 / 3::float8), (1e30)) v (x)
SET extra_float_digits = -10
SELECT jsonb_object_agg(x, x), jsonb_object_agg(x::real, 1) FROM (VALUES (1 / 3::float8), (1e30)) v (x)
RESET extra_float_digits
-- Domains in the columns of new tables.
CREATE DOMAIN positive AS numeric(6, 2) CHECK (VALUE > 0); CREATE TABLE amounts (x positive); INSERT INTO amounts VALUES (1)
CREATE FUNCTION amount() RETURNS positive LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'
CREATE VIEW plain_amounts AS SELECT 1 AS n, x FROM amounts; CREATE MATERIALIZED VIEW stored_amounts AS SELECT 1 AS n, x FROM amounts
CREATE TABLE c0 AS SELECT amount() AS x
INSERT INTO c0 (x) VALUES (-1)
CREATE TABLE c1 AS TABLE amounts UNION ALL TABLE amounts
INSERT INTO c1 (x) VALUES (-1)
CREATE TABLE c2 AS TABLE amounts UNION TABLE amounts
INSERT INTO c2 (x) VALUES (-1)
CREATE TABLE c3 AS TABLE amounts EXCEPT TABLE amounts
INSERT INTO c3 (x) VALUES (-1)
CREATE TABLE c4 AS TABLE amounts UNION ALL SELECT 1.0
INSERT INTO c4 (x) VALUES (-1)
CREATE TABLE c5 AS SELECT coalesce(x, amount()) AS x FROM amounts
INSERT INTO c5 (x) VALUES (-1)
CREATE TABLE c6 AS SELECT coalesce(x, 0) AS x FROM amounts
INSERT INTO c6 (x) VALUES (-1)
CREATE TABLE c7 AS SELECT CASE WHEN x > 1 THEN x ELSE x END AS x FROM amounts
INSERT INTO c7 (x) VALUES (-1)
CREATE TABLE c8 AS SELECT CASE WHEN x > 1 THEN x END AS x FROM amounts
INSERT INTO c8 (x) VALUES (-1)
CREATE TABLE c9 AS SELECT (SELECT x FROM amounts) AS x
INSERT INTO c9 (x) VALUES (-1)
CREATE TABLE c10 AS TABLE stored_amounts
INSERT INTO c10 (x) VALUES (-1)
CREATE TABLE c11 (LIKE plain_amounts)
INSERT INTO c11 (x) VALUES (-1)
CREATE TABLE c12 (LIKE stored_amounts)
INSERT INTO c12 (x) VALUES (-1)
-- Time literals in a string body follow the caller.
CREATE FUNCTION new_year() RETURNS timestamptz LANGUAGE sql AS $$SELECT '2020-01-01 00:00'::timestamptz$$
CREATE FUNCTION is_new(at timestamptz) RETURNS bool LANGUAGE sql STABLE AS $$SELECT at >= '2020-01-01'$$
CREATE FUNCTION due() RETURNS date LANGUAGE sql AS $$SELECT date '01/02/2020'$$
CREATE FUNCTION fixed() RETURNS timestamptz RETURN '2020-01-01 00:00'::timestamptz
CREATE FUNCTION never() RETURNS timestamptz LANGUAGE sql AS $$SELECT 'noon'::timestamptz$$
SET timezone = 'Asia/Tokyo'; SET datestyle = 'ISO, DMY'
SELECT new_year(), is_new('2020-01-01 01:00'), due(), fixed()
CREATE TABLE years AS SELECT new_year() AS at
RESET timezone; RESET datestyle
SELECT new_year(), is_new('2019-12-31 23:00'), due(), at FROM years
