CREATE TABLE account (id serial PRIMARY KEY, name varchar(5) UNIQUE, balance numeric(8,2) CHECK (balance >= 0), tags text[])
INSERT INTO account (name, balance) VALUES ('a', 10), ('b', 20), ('c', 30)
CREATE FUNCTION fib(n int) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE a bigint := 0; b bigint := 1; BEGIN FOR i IN 1..n LOOP SELECT b, a + b INTO a, b; END LOOP; RETURN a; END $$
SELECT fib(0), fib(50), fib(id) FROM account
SELECT fib(200)
SELECT fib(NULL)
CREATE FUNCTION safe_int(t text) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN t::int; EXCEPTION WHEN invalid_text_representation THEN RETURN -1; END $$
CREATE TABLE typed (t text CHECK (safe_int(t) >= 0))
INSERT INTO typed VALUES ('1')
INSERT INTO typed VALUES ('x')
CREATE FUNCTION local_day(t timestamptz) RETURNS text LANGUAGE plpgsql AS $$ DECLARE d date := t; BEGIN RETURN d || ' ' || t; END $$
SET timezone = 'Asia/Tokyo'
SELECT local_day('2026-01-01 20:00+00')
RESET timezone
CREATE FUNCTION loops() RETURNS text LANGUAGE plpgsql AS $$ DECLARE s text := ''; i int := 0; x int; BEGIN <<o>> LOOP i := i + 1; EXIT WHEN i > 4; FOR j IN REVERSE 9..1 BY 3 LOOP CONTINUE o WHEN j < i * 2; s := s || i || ':' || j || ' '; END LOOP; END LOOP o; WHILE i > 0 LOOP i := i - 2; END LOOP; FOREACH x IN ARRAY ARRAY[[1, 2], [3, NULL]] LOOP s := s || coalesce(x, i); END LOOP; CASE i WHEN 0, -1 THEN s := s || 'z'; ELSE NULL; END CASE; RETURN s || found; END $$
SELECT loops()
CREATE FUNCTION lookup(who account.name%TYPE) RETURNS text LANGUAGE plpgsql AS $$ DECLARE r account%ROWTYPE; q record; n int; BEGIN SELECT * INTO r FROM account WHERE name = who; IF NOT FOUND THEN RETURN 'none ' || (r IS NULL); END IF; r.balance := r.balance / 3; r.tags[2] := 'x'; SELECT count(*) AS c, max(name) INTO STRICT q FROM account; q.c := q.c + 1; RETURN r::text || q::text || to_jsonb(r); END $$
SELECT lookup('a'), lookup('z')
CREATE PROCEDURE move_money(source int, target int, amount numeric, OUT remaining numeric) LANGUAGE plpgsql AS $$ DECLARE n bigint; BEGIN ASSERT amount > 0, 'not positive'; UPDATE account SET balance = balance - amount WHERE id = source RETURNING balance INTO remaining; GET DIAGNOSTICS n = ROW_COUNT; IF n = 0 THEN RAISE EXCEPTION 'no account %', source USING ERRCODE = 'no_data_found', HINT = 'open it'; END IF; UPDATE account a SET balance = a.balance + amount WHERE a.id = target; END $$
CALL move_money(1, 2, 3, NULL)
CALL move_money(1, 2, 30, NULL)
CALL move_money(9, 2, 1, NULL)
CALL move_money(1, 2, -1, NULL)
CREATE FUNCTION attempt(amount numeric) RETURNS text LANGUAGE plpgsql AS $$ DECLARE rest numeric; c text; BEGIN INSERT INTO account (name, balance) VALUES ('tmp', 0); CALL move_money(1, 2, amount, rest); DELETE FROM account WHERE name = 'tmp'; RETURN rest; EXCEPTION WHEN check_violation THEN GET STACKED DIAGNOSTICS c = CONSTRAINT_NAME; RETURN SQLSTATE || c || SQLERRM; END $$
SELECT attempt(1), attempt(100)
SELECT attempt(-1)
TABLE account
CREATE FUNCTION rich(least_balance numeric, most int DEFAULT 2) RETURNS TABLE (who text, amount numeric) LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN RETURN QUERY SELECT name::text, balance FROM account WHERE balance >= least_balance ORDER BY id LIMIT most; FOR r IN SELECT * FROM account ORDER BY id DESC LOOP who := upper(r.name); amount := -r.balance; RETURN NEXT; END LOOP; END $$
SELECT * FROM rich(7) WITH ORDINALITY
SELECT rich(0, 1)
SELECT a.id, r.who FROM account a, rich(a.balance, 1) r WHERE r.amount > 0
CREATE FUNCTION walk() RETURNS SETOF int LANGUAGE plpgsql AS $$ DECLARE c CURSOR (low int) FOR SELECT id FROM account WHERE id >= low ORDER BY id; n int; BEGIN OPEN c(2); LOOP FETCH c INTO n; EXIT WHEN NOT FOUND; RETURN NEXT n; END LOOP; FETCH FIRST FROM c INTO n; RETURN NEXT n; CLOSE c; FOR r IN c(low := 3) LOOP RETURN NEXT r.id * 10; END LOOP; END $$
SELECT array_agg(w) FROM walk() w
CREATE FUNCTION ambiguous(id int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT id FROM account LIMIT 1); END $$
SELECT ambiguous(1)
CREATE FUNCTION endless() RETURNS int LANGUAGE plpgsql AS $$ BEGIN IF false THEN RETURN 1; END IF; END $$
SELECT endless()
DO $$ BEGIN SELECT 1; END $$
DO $$ DECLARE r record; BEGIN SELECT * INTO STRICT r FROM account; END $$
DO $$ DECLARE r record; BEGIN RAISE NOTICE '%', r.x; END $$
DO $$ DECLARE n int NOT NULL := 1; BEGIN n := NULL; END $$
DO $$ BEGIN x := 1; END $$
DO $$ BEGIN BEGIN PERFORM 1 / 0; EXCEPTION WHEN data_exception THEN RAISE NOTICE '% %% %', true, NULL; RAISE; END; END $$
DO $$ BEGIN IF false THEN EXECUTE 'SELECT 1'; END IF; END $$
DO $$ BEGIN EXECUTE 'SELECT 1'; END $$
DO $$ BEGIN CREATE TYPE state AS ENUM ('new', 'done'); CREATE TABLE job (s state); INSERT INTO job VALUES ('new'); END $$
DO $$ BEGIN INSERT INTO job VALUES ('done'); CREATE TYPE state AS ENUM ('x'); EXCEPTION WHEN duplicate_object THEN ALTER TABLE job ADD COLUMN n int DEFAULT 4; END $$
TABLE job
-- What applications build identifiers and lock keys from.
SELECT hashtext(left('the quick brown fox jumps över', n)), hashtextextended(left('the quick brown fox jumps över', n), n * -77) FROM generate_series(0, 30) n
SELECT int2send((-2)::int2), int4send(258), int8send(-5), uuid_send('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11')
SELECT h::bit(64)::bigint, h::bit(32)::int, h::bit(32)::bigint, h::bit(7)::int FROM (VALUES ('x' || md5('b')), ('xF'), ('101'), ('b11'), (''), (NULL)) v(h)
SELECT 'xg'::text::bit(8)::int
SELECT 'xff'::text::bit(33)::int
CREATE FUNCTION has_uuidv7() RETURNS bool IMMUTABLE LANGUAGE sql AS $$ SELECT EXISTS (SELECT * FROM pg_proc WHERE proname = 'uuidv7') $$
SELECT has_uuidv7()
CREATE FUNCTION uuidv7() RETURNS int RETURN 7
SELECT has_uuidv7()
CREATE FUNCTION category(name varchar) RETURNS varchar IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN split_part(category.name, '-', 1); END $$
CREATE TABLE categorised (name text, kind text GENERATED ALWAYS AS (category(name)) STORED)
CREATE UNIQUE INDEX ON categorised (category(name))
INSERT INTO categorised VALUES ('a-1'), ('b-1') RETURNING kind
INSERT INTO categorised VALUES ('a-2')
