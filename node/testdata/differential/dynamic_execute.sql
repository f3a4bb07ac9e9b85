CREATE TABLE event (n int PRIMARY KEY, note text)
INSERT INTO event VALUES (1, 'a'), (2, 'b'), (3, NULL)
CREATE FUNCTION events_from(first int, newest bool) RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY EXECUTE 'SELECT n FROM event WHERE n >= $1 ORDER BY n ' || CASE WHEN newest THEN 'DESC' ELSE '' END USING first; RAISE NOTICE '%', found; END $$
SELECT array_agg(n) FROM events_from(2, true) n
SELECT array_agg(n) FROM events_from(9, false) n
CREATE FUNCTION count_of(name text) RETURNS bigint STABLE LANGUAGE plpgsql AS $$ DECLARE n bigint; BEGIN EXECUTE format('SELECT count(*) FROM %I', name) INTO STRICT n; RETURN n; END $$
SELECT n, count_of('event') FROM event ORDER BY 1
SELECT count_of('missing')
SELECT count_of(NULL)
-- INTO and USING in both orders. EXECUTE sets ROW_COUNT, but not FOUND.
DO $$ DECLARE a int; b text; c int; BEGIN EXECUTE 'SELECT n, note FROM event WHERE n > $1 ORDER BY n' INTO a, b USING 1; GET DIAGNOSTICS c = ROW_COUNT; RAISE NOTICE '% % % %', a, b, c, found; END $$
DO $$ DECLARE r record; BEGIN EXECUTE 'SELECT $2 || $1 AS x, $3 AS y' USING 'a', 'b', NULL INTO r; RAISE NOTICE '% %', r.x, r; END $$
DO $$ DECLARE r event; BEGIN EXECUTE 'SELECT * FROM event WHERE false' INTO r; RAISE NOTICE '%', r; END $$
DO $$ DECLARE r event := (7, 'x'); BEGIN EXECUTE 'INSERT INTO event SELECT ($1).*' USING r; EXECUTE 'DELETE FROM event WHERE n = ANY ($1)' USING ARRAY[3, 9]; END $$
DO $$ DECLARE a int; BEGIN EXECUTE 'UPDATE event SET note = ''z'' RETURNING 1' INTO a; RAISE NOTICE '%', a; END $$
DO $$ DECLARE a int; BEGIN EXECUTE 'SELECT n FROM event' INTO STRICT a; END $$
DO $$ DECLARE a int; BEGIN EXECUTE 'SELECT n FROM event WHERE false' INTO STRICT a; END $$
DO $$ DECLARE a int; BEGIN EXECUTE 'DELETE FROM event' INTO a; END $$
DO $$ BEGIN EXECUTE 'SELECT n FROM event LIMIT $1' USING 1; EXECUTE ''; EXECUTE '-- nothing'; END $$
DO $$ BEGIN EXECUTE NULL; END $$
DO $$ BEGIN EXECUTE 'SELECT $2' USING 1; END $$
DO $$ BEGIN EXECUTE 'SELECT 1 INTO other'; END $$
DO $$ BEGIN EXECUTE 'COMMIT'; END $$
-- The statement sees no variables.
DO $$ DECLARE v int := 1; BEGIN EXECUTE 'SELECT v'; END $$
DO $$ DECLARE n int := 9; a int; BEGIN EXECUTE 'SELECT min(n) FROM event' INTO a; RAISE NOTICE '%', a; END $$
DO $$ BEGIN EXECUTE 'INSERT INTO event VALUES (20); INSERT INTO event VALUES (1)'; EXCEPTION WHEN unique_violation THEN RAISE NOTICE 'twice'; END $$
DO $$ BEGIN EXECUTE 'SELEC 1'; EXCEPTION WHEN syntax_error THEN RAISE NOTICE 'syntax'; END $$
-- Loops and cursors.
DO $$ DECLARE r record; BEGIN FOR r IN EXECUTE 'SELECT * FROM event WHERE n < $1 ORDER BY n' USING 8 LOOP RAISE NOTICE '%', r; END LOOP; RAISE NOTICE '%', found; END $$
DO $$ DECLARE c refcursor; a int; BEGIN OPEN c FOR EXECUTE 'SELECT n + $1 FROM event ORDER BY n' USING 10; FETCH c INTO a; FETCH c INTO a; CLOSE c; RAISE NOTICE '%', a; END $$
-- Definitions, calls and triggers.
CREATE FUNCTION make(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('CREATE TABLE %I (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, body text); CREATE INDEX ON %1$I (body); INSERT INTO %1$I (body) VALUES (%L);', name, 'it''s'); END $$
SELECT make('queue')
SELECT * FROM queue
CREATE PROCEDURE twice(INOUT n int) LANGUAGE plpgsql AS $$ BEGIN n := 2 * n; END $$
DO $$ DECLARE r record; BEGIN EXECUTE 'CALL twice(4)' INTO r; RAISE NOTICE '%', r.n; END $$
CREATE FUNCTION copy_note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('INSERT INTO %I (body) SELECT note FROM added', TG_ARGV[0]); RETURN NULL; END $$
CREATE TRIGGER copy_note AFTER INSERT ON event REFERENCING NEW TABLE AS added EXECUTE FUNCTION copy_note('queue')
INSERT INTO event VALUES (30, 'copied')
SELECT body FROM queue ORDER BY id
-- A function that is not volatile may run on one node only, so it must not write.
CREATE FUNCTION run_stable(q text) RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN EXECUTE q; RETURN 1; END $$
SELECT run_stable('SELECT count_of(''event'')')
SELECT run_stable('DELETE FROM event')
SELECT run_stable('SELECT make(''other'')') #refused
SELECT run_stable('SELECT pg_notify(''c'', ''x'')') #refused
-- A block that the session runs.
DO $$ DECLARE t text; c bigint; BEGIN FOR t IN SELECT tablename FROM pg_tables WHERE tablename = 'event' LOOP EXECUTE format('UPDATE %I SET note = $2 WHERE n > $1', t) USING 2, 'it''s'; EXECUTE format('SELECT count(*) FROM %I', t) INTO c; RAISE NOTICE '%', c; END LOOP; END $$
SELECT * FROM event ORDER BY n
