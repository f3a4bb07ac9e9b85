CREATE SCHEMA other
CREATE TABLE item (id int PRIMARY KEY)
CREATE TABLE other."Item" (id int)
CREATE INDEX by_id ON other."Item" (id)
CREATE TABLE trail (relation text, n bigint)
CREATE FUNCTION leave_trail() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE n bigint; BEGIN EXECUTE format('SELECT count(*) FROM %s', TG_RELID::regclass) INTO n; INSERT INTO trail VALUES (TG_RELID::regclass::text, n); RETURN NULL; END $$
CREATE TRIGGER leave_trail AFTER INSERT ON item EXECUTE FUNCTION leave_trail()
CREATE TRIGGER leave_trail AFTER INSERT ON other."Item" EXECUTE FUNCTION leave_trail()
INSERT INTO item VALUES (1), (2)
INSERT INTO other."Item" VALUES (1)
SELECT * FROM trail ORDER BY n
CREATE FUNCTION find(name text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN to_regclass(name)::text; END $$
SELECT find('public.item'), find('ITEM'), find('other."Item"'), find('other.item'), find('nowhere.item'), find(NULL)
SELECT find('item_pkey'), find('other.by_id'), find('by_id'), find('trail_pkey')
SELECT find('pg_class') #refused
CREATE FUNCTION is_item(name text) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN name::regclass = 'item'::regclass; END $$
SELECT is_item('public.item'), is_item('trail')
SELECT is_item('missing')
CREATE FUNCTION is_listed(name text) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN name::regclass IN ('public.item', 'trail'); END $$
SELECT is_listed('item') #refused
CREATE TABLE other.item (id int)
CREATE FUNCTION count_rows(t regclass, OUT named text, OUT n bigint) LANGUAGE plpgsql STABLE SET search_path = other AS $$ BEGIN named := t; EXECUTE format('SELECT count(*) FROM %s', t) INTO n; END $$
SELECT * FROM count_rows('item')
SELECT * FROM count_rows('other.item'::regclass)
SELECT count_rows('missing')
SELECT pg_get_function_arguments(oid) FROM pg_proc WHERE proname = 'count_rows'
CREATE FUNCTION usual_name(name text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE t regclass := 'trail'; BEGIN t := name; RETURN t || ' ' || (SELECT relname FROM pg_class WHERE oid = t); END $$
SELECT usual_name('PUBLIC.item'), usual_name('other."Item"')
SELECT usual_name('missing')
DO $$ DECLARE t regclass := to_regclass('public.item'); BEGIN EXECUTE format('INSERT INTO %s VALUES (3)', t); t := 'public.trail'; INSERT INTO trail VALUES (t::text, 0); END $$
SELECT * FROM trail ORDER BY n, relation
DROP FUNCTION count_rows(regclass)
