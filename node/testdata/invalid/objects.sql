CREATE SCHEMA s; CREATE TABLE t (id int PRIMARY KEY, n int CONSTRAINT positive CHECK (n > 0), a text); CREATE TABLE u (id int PRIMARY KEY, n int); CREATE INDEX i ON t (n); CREATE VIEW v AS SELECT id, n FROM u; CREATE SEQUENCE q; CREATE TYPE e AS ENUM ('a', 'b'); CREATE TYPE c AS (x int); CREATE DOMAIN d AS int CONSTRAINT small CHECK (VALUE < 9); CREATE FUNCTION f(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 1'; CREATE PROCEDURE p(int) LANGUAGE sql AS 'DELETE FROM u'; CREATE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END'; CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION g(); CREATE POLICY y ON t USING (true)
-- The first line defines the objects. TestSearchInvalidObjects runs each of the other statements
-- with one <name> replaced by a name that does not exist, or that of another kind of object.
COMMENT ON TABLE <t> IS 'x'
COMMENT ON VIEW <v> IS 'x'
COMMENT ON COLUMN <t>.<n> IS 'x'
COMMENT ON INDEX <i> IS 'x'
COMMENT ON SEQUENCE <q> IS 'x'
COMMENT ON SCHEMA <s> IS 'x'
COMMENT ON TYPE <e> IS 'x'
COMMENT ON DOMAIN <d> IS 'x'
COMMENT ON FUNCTION <f>(<int>) IS 'x'
COMMENT ON PROCEDURE <p>(int) IS 'x'
COMMENT ON CONSTRAINT <positive> ON <t> IS 'x'
COMMENT ON CONSTRAINT <small> ON DOMAIN <d> IS 'x'
COMMENT ON TRIGGER <g> ON <t> IS 'x'
COMMENT ON POLICY <y> ON <t> IS 'x'
COMMENT ON ROLE <weir> IS 'x'
COMMENT ON EXTENSION <plpgsql> IS 'x'
DROP TABLE <t>
DROP TABLE IF EXISTS <t>
DROP VIEW <v>
DROP VIEW IF EXISTS <v>
DROP INDEX <i>
DROP INDEX IF EXISTS <i>
DROP SEQUENCE <q>
DROP SCHEMA <s>
DROP TYPE <e>
DROP DOMAIN <d>
DROP FUNCTION <f>(<int>)
DROP PROCEDURE <p>
DROP TRIGGER <g> ON <t>
DROP POLICY <y> ON <t>
DROP EXTENSION <plpgsql> CASCADE
ALTER TABLE <t> ADD x <int>
ALTER TABLE <t> ADD x text COLLATE <"C">
ALTER TABLE <t> DROP <a>
ALTER TABLE <t> RENAME <a> TO x
ALTER TABLE <t> ALTER <a> SET NOT NULL
ALTER TABLE <t> ALTER <a> DROP NOT NULL
ALTER TABLE <t> ALTER <a> DROP DEFAULT
ALTER TABLE <t> ALTER <a> SET STATISTICS 10
ALTER TABLE <t> ALTER <a> SET STORAGE <plain>
ALTER TABLE <t> ALTER <n> TYPE <bigint>
ALTER TABLE <t> DROP CONSTRAINT <positive>
ALTER TABLE <t> VALIDATE CONSTRAINT <positive>
ALTER TABLE <t> RENAME CONSTRAINT <positive> TO x
ALTER TABLE <t> ADD FOREIGN KEY (<n>) REFERENCES <u> (<id>)
ALTER TABLE <t> ADD UNIQUE (<n>) INCLUDE (<a>)
ALTER TABLE <t> DISABLE TRIGGER <g>
ALTER TABLE <t> ENABLE ROW LEVEL SECURITY
ALTER TABLE <t> CLUSTER ON <i>
ALTER TABLE <t> REPLICA IDENTITY USING INDEX <t_pkey>
ALTER TABLE <t> SET (<fillfactor> = 50)
ALTER TABLE <t> SET TABLESPACE <pg_default>
ALTER TABLE <t> SET SCHEMA <s>
ALTER TABLE <t> OWNER TO <weir>
ALTER VIEW <v> RENAME TO x
ALTER VIEW <v> OWNER TO <weir>
ALTER INDEX <i> RENAME TO x
ALTER SEQUENCE <q> RESTART
ALTER SEQUENCE <q> OWNED BY <t>.<n>
ALTER SEQUENCE <q> OWNER TO <weir>
ALTER SCHEMA <s> OWNER TO <weir>
ALTER TYPE <e> ADD VALUE 'c' AFTER '<a>'
ALTER TYPE <e> RENAME VALUE '<a>' TO 'c'
ALTER TYPE <e> OWNER TO <weir>
ALTER DOMAIN <d> DROP CONSTRAINT <small>
ALTER FUNCTION <f>(<int>) OWNER TO <weir>
ALTER FUNCTION <f>(int) RENAME TO x
ALTER TRIGGER <g> ON <t> RENAME TO x
ALTER POLICY <y> ON <t> TO <weir>
ALTER DEFAULT PRIVILEGES IN SCHEMA <s> GRANT SELECT ON TABLES TO <weir>
CREATE TABLE <s>.x (n <int>, LIKE <c>)
CREATE TABLE x (n int) USING <heap> WITH (<fillfactor> = 50) TABLESPACE <pg_default>
CREATE INDEX ON <t> USING <btree> (<a> <text_pattern_ops>) INCLUDE (<n>) WITH (<fillfactor> = 50)
CREATE VIEW x WITH (<security_barrier>) AS SELECT <n> FROM <t>
CREATE SCHEMA x AUTHORIZATION <weir>
CREATE SEQUENCE x AS <int> OWNED BY <t>.<n>
CREATE FUNCTION x(<int>) RETURNS int LANGUAGE <sql> SET <timezone> = 'UTC' AS 'SELECT n FROM <t>'
CREATE TRIGGER x BEFORE UPDATE OF <n> ON <t> FOR EACH ROW EXECUTE FUNCTION <g>()
CREATE POLICY x ON <t> TO <weir> USING (<n> > 0)
CREATE EXTENSION IF NOT EXISTS <plpgsql>
CREATE EXTENSION pgcrypto SCHEMA <s>
GRANT <SELECT> (<n>) ON <t> TO <public>
GRANT USAGE ON SEQUENCE <q> TO <public>
GRANT USAGE ON SCHEMA <s> TO <public>
GRANT USAGE ON TYPE <e> TO <public>
GRANT EXECUTE ON FUNCTION <f>(<int>) TO <public>
GRANT SELECT ON ALL TABLES IN SCHEMA <s> TO <public>
REVOKE ALL ON <t> FROM <public>
REVOKE ALL ON DATABASE <template1> FROM public
TRUNCATE <t>
LOCK TABLE <t>
ANALYZE <t> (<n>)
REINDEX TABLE <t>
REINDEX INDEX <i>
CLUSTER <t> USING <i>
REFRESH MATERIALIZED VIEW <nothing>
SET CONSTRAINTS <t_pkey> IMMEDIATE
SET <timezone> = <utc>
SET client_min_messages = <notice>
SET default_transaction_isolation = <serializable>
SET statement_timeout = <"1s">
SET work_mem = <"4MB">
SET enable_seqscan = <off>
SET synchronous_commit = <off>
SET ROLE <weir>
RESET <timezone>
SHOW <timezone>
CLOSE <ALL>
DEALLOCATE <ALL>
CALL <p>(1)
DO LANGUAGE <plpgsql> 'BEGIN END'
EXPLAIN (<costs>, FORMAT <json>) TABLE <t>
COPY <t> (<n>) TO STDOUT (FORMAT <csv>, FORCE_QUOTE (<n>), ENCODING '<utf8>')
INSERT INTO <t> (<id>) VALUES (1) ON CONFLICT (<id>) DO NOTHING
INSERT INTO t (id) VALUES (1) ON CONFLICT ON CONSTRAINT <t_pkey> DO UPDATE SET <n> = 1
SELECT <f>(<n>) FROM <public>.<t> FOR UPDATE OF <t>
SELECT a COLLATE <"C">, '<a>'::<e> FROM t
SELECT nextval('<q>')
SELECT '<t>'::regclass, '<int>'::regtype, '<f>'::regproc, '<s>'::regnamespace, '<weir>'::regrole
SELECT current_setting('<timezone>')
SELECT set_config('<timezone>', '<utc>', true)
SELECT pg_get_serial_sequence('<t>', '<id>')
SELECT pg_get_viewdef('<v>')
SELECT pg_relation_size('<t>'), pg_total_relation_size('<t>')
SELECT has_table_privilege('<weir>', '<t>', '<select>')
SELECT has_column_privilege('<t>', '<n>', '<select>')
SELECT has_schema_privilege('<s>', '<usage>')
SELECT has_sequence_privilege('<q>', '<usage>')
SELECT has_function_privilege('<f>(int)', '<execute>')
SELECT pg_has_role('<weir>', '<member>')
