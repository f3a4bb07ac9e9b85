CREATE DOMAIN positive AS int CHECK (VALUE > 0)
CREATE TYPE pair AS (a int, b text)
CREATE TYPE feeling AS ENUM ('sad', 'glad')
CREATE FUNCTION narrow(x bigint) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 10 * x / x + x; EXCEPTION WHEN others THEN RETURN -1; END $$
SELECT narrow(1), narrow(0), narrow(NULL)
SELECT narrow(9999999999)
CREATE FUNCTION checked(x int) RETURNS positive LANGUAGE plpgsql AS $$ BEGIN FOR i IN 1..2 LOOP BEGIN RETURN x; EXCEPTION WHEN check_violation THEN NULL; END; END LOOP; RETURN 1; END $$
SELECT checked(2)
SELECT checked(-1)
-- Values without a type of their own still fit the result.
CREATE FUNCTION paired(x int) RETURNS pair LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN IF x = 1 THEN RETURN NULL; ELSIF x = 2 THEN RETURN r; END IF; RETURN ROW(1 / x, 'a'::text); EXCEPTION WHEN others THEN RETURN (SELECT (7, 'b')::pair); END $$
SELECT paired(0), paired(1), paired(2), paired(3)
CREATE FUNCTION felt(x int) RETURNS feeling LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN IF 1 / x = 1 THEN RETURN 'glad'; END IF; RETURN NULL; EXCEPTION WHEN others THEN RETURN 'sad'; END $$
CREATE FUNCTION day(x text) RETURNS date LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN make_date(x::int, 1, 1); EXCEPTION WHEN division_by_zero THEN RETURN '2000-01-01'; WHEN others THEN RETURN NULL; END $$
CREATE TABLE t (id int PRIMARY KEY)
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM 1 / (NEW.id - 5); RETURN NEW; EXCEPTION WHEN others THEN RETURN NULL; END $$
CREATE TRIGGER keep BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION keep()
INSERT INTO t VALUES (0), (1), (2), (5)
CREATE MATERIALIZED VIEW v AS SELECT id, felt(id), day(id::text), narrow(id) FROM t
SELECT * FROM v ORDER BY id
