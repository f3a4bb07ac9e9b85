CREATE TYPE feeling AS ENUM ('low', 'high')
CREATE TYPE pair AS (n int, t text)
CREATE TABLE kept (id int PRIMARY KEY, a int[])
CREATE FUNCTION kinds(n int) RETURNS text LANGUAGE plpgsql AS $$ DECLARE t text[]; d numeric[]; f feeling[]; p pair[]; j jsonb[]; v varchar(2)[]; r float8[]; i interval[]; b bool[]; l bigint[]; BEGIN FOR k IN 1..n LOOP t := t || nullif(k::text, '17'); d := d || k * 0.25; f := f || 'high'::feeling; p := p || (k, 'x')::pair; j := array_append(j, to_jsonb(k)); v := v || k::varchar(2); r := r || k::float8; i := i || k * interval '1 day'; b := b || (k % 3 = 0); l := l || k::bigint; END LOOP; RETURN concat(t, d, f, p, j, v, r, i, b, l); END $$
SELECT kinds(n) FROM generate_series(15, 50) n ORDER BY n
CREATE FUNCTION sets(n int) RETURNS SETOF int[] LANGUAGE plpgsql AS $$ DECLARE a int[]; BEGIN FOR k IN 1..n LOOP a := a || k; IF k % 40 = 0 THEN RETURN NEXT a; END IF; END LOOP; END $$
SELECT * FROM sets(130)
CREATE FUNCTION given(n int, OUT a int[], OUT total int) LANGUAGE plpgsql AS $$ DECLARE e int; BEGIN total := 0; FOR k IN 1..n LOOP a := a || k; END LOOP; FOREACH e IN ARRAY a LOOP total := total + e; a := a || -e; END LOOP; END $$
SELECT * FROM given(45)
DO $$ DECLARE a int[] := '{}'; BEGIN FOR k IN 1..200 LOOP a := a || k; CASE k % 120 WHEN 40 THEN INSERT INTO kept VALUES (k, a); WHEN 80 THEN EXECUTE 'INSERT INTO kept VALUES ($1, $2)' USING k, a; WHEN 0 THEN a[2] := (SELECT sum(e) FROM unnest(a) e); RAISE NOTICE '%', a; ELSE END CASE; END LOOP; END $$
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE a int[] := NEW.a; BEGIN FOR k IN 1..50 LOOP a := a || k; END LOOP; NEW.a := a; RETURN NEW; END $$
CREATE TRIGGER fill BEFORE INSERT ON kept FOR EACH ROW EXECUTE FUNCTION fill()
INSERT INTO kept VALUES (1, NULL), (2, '[3:4]={7,8}'), (3, '{NULL}')
INSERT INTO kept VALUES (4, '{{1},{2}}')
SELECT * FROM kept ORDER BY id
