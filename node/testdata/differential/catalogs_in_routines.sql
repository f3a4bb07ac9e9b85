CREATE SCHEMA shop
CREATE TYPE shop.mood AS ENUM ('good')
CREATE DOMAIN shop.price AS numeric CHECK (VALUE > 0)
CREATE TYPE shop.pair AS (a int, b int)
CREATE TABLE shop.item (id serial PRIMARY KEY, name text UNIQUE, parent int REFERENCES shop.item, CONSTRAINT positive CHECK (id > 0))
CREATE INDEX by_parent ON shop.item (parent)
CREATE VIEW shop.names AS SELECT name FROM shop.item
CREATE FUNCTION shop.keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$
CREATE TRIGGER keep BEFORE INSERT ON shop.item FOR EACH ROW EXECUTE FUNCTION shop.keep()
CREATE FUNCTION ask(q text) RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN QUERY EXECUTE 'SELECT r::text FROM (' || q || ') r'; END $$
SELECT ask($$SELECT relname, relkind FROM pg_catalog.pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE nspname = 'shop'$$) ORDER BY 1
SELECT ask($$SELECT tablename FROM pg_tables WHERE schemaname = 'shop'$$)
SELECT ask($$SELECT tablename, indexname FROM pg_indexes WHERE schemaname = 'shop'$$) ORDER BY 1
SELECT ask($$SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = 'shop'$$) ORDER BY 1
SELECT ask($$SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'shop'$$) ORDER BY 1
SELECT ask($$SELECT schema_name FROM information_schema.schemata WHERE schema_name IN ('shop', 'pg_catalog', 'none')$$) ORDER BY 1
SELECT ask($$SELECT typname, typtype FROM pg_type WHERE typnamespace = 'shop'::regnamespace AND typname !~ '^_' OR typname = 'jsonb'$$) ORDER BY 1
SELECT ask($$SELECT typname FROM pg_type WHERE oid = to_regtype('shop.mood')$$)
SELECT ask($$SELECT DISTINCT proname, pronamespace::regnamespace FROM pg_proc WHERE proname IN ('keep', 'md5', 'none')$$) ORDER BY 1
SELECT ask($$SELECT conname, contype FROM pg_constraint WHERE conrelid = 'shop.item'::regclass AND contype <> 'n'$$) ORDER BY 1
SELECT ask($$SELECT tgrelid::regclass FROM pg_trigger WHERE tgname = 'keep'$$)
SELECT ask($$SELECT oid::regclass FROM pg_class WHERE oid = to_regclass('shop.item_pkey') OR oid = 'shop.by_parent'::regclass$$) ORDER BY 1
SELECT ask($$SELECT extname FROM pg_extension WHERE extname IN ('plpgsql', 'none')$$)
SELECT ask($$SELECT count(*) FROM pg_roles WHERE rolname IN (current_user, 'none')$$)
SELECT ask($$SELECT to_regrole(current_user) IS NULL, to_regrole('nobody'), to_regnamespace('SHOP'), to_regnamespace('none')$$)
SELECT ask($$SELECT to_regtype('int4'), to_regtype('timestamptz'), to_regtype('text[]'), to_regtype('shop.mood'), to_regtype('shop.price'), to_regtype('mood'), to_regtype('none.mood')$$)
SELECT ask($$SELECT 'mood'::regtype$$)
SELECT ask($$SELECT to_regtype('int FROM shop.item')$$)
SELECT ask($$SELECT relhasindex FROM pg_class$$) #refused
SELECT ask($$SELECT amname FROM pg_am$$) #refused
CREATE FUNCTION provide(wanted text) RETURNS bool LANGUAGE plpgsql AS $$ DECLARE id oid; seen name; BEGIN IF EXISTS (SELECT FROM pg_tables WHERE schemaname = 'shop' AND tablename = wanted) THEN RETURN false; END IF; EXECUTE format('CREATE TABLE shop.%I (n int)', wanted); SELECT oid, relname INTO STRICT id, seen FROM pg_class WHERE relname = wanted; RETURN id = to_regclass('shop.' || seen); END $$
SELECT provide('cart')
SELECT provide('cart')
CREATE PROCEDURE define() LANGUAGE plpgsql AS $$ BEGIN CREATE TYPE shop.mood AS ENUM ('bad'); EXCEPTION WHEN duplicate_object THEN INSERT INTO shop.cart VALUES (1); END $$
CALL define()
SELECT * FROM shop.cart
