CREATE DOMAIN euro AS numeric(12,2) CHECK (VALUE >= 0)
CREATE TYPE band AS (upto numeric, price numeric)
CREATE TABLE plan (id int PRIMARY KEY, used numeric, base euro, top band, tiers jsonb, limits int[], prices numeric[])
INSERT INTO plan VALUES (1, 150, 10, (100, 0.5), '[{"upto": 1000, "price": 0.1}, {"upto": 100, "price": 0.2}]', '{100,1000}', '{0.2,0.1}'), (2, 5, 0.05, (1, 2), '[]', '{}', '{}'), (3, NULL, NULL, NULL, NULL, NULL, NULL), (4, 2000, 1, (NULL, 1), '[{"upto": null, "price": 1}, {"upto": 7, "price": null}]', '{7}', '{1,2}')
CREATE FUNCTION gross(net euro) RETURNS euro LANGUAGE sql IMMUTABLE RETURN net * 1.19
CREATE FUNCTION capped(b band, n numeric) RETURNS numeric LANGUAGE plpgsql IMMUTABLE STRICT AS $$ BEGIN RETURN least(n, b.upto) * b.price; END $$
CREATE FUNCTION doubled(b band) RETURNS band LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE c band := b; BEGIN c.price := 2 * b.price; RETURN c; END $$
CREATE FUNCTION of_row(p plan) RETURNS euro LANGUAGE sql IMMUTABLE AS 'SELECT gross(p.base) + 1'
CREATE FUNCTION twice_gross(n numeric) RETURNS numeric RETURN 2 * gross(n)
CREATE MATERIALIZED VIEW typed AS SELECT id, gross(base), capped(top, used), (doubled(top)).price, of_row(plan), twice_gross(used) FROM plan
SELECT * FROM typed ORDER BY id
CREATE FUNCTION graduated(n numeric, tiers jsonb) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE t record; total numeric := 0; below numeric := 0; BEGIN FOR t IN SELECT * FROM jsonb_to_recordset(tiers) AS x(upto numeric, price numeric) WHERE price IS NOT NULL ORDER BY upto LOOP total := total + (least(n, t.upto) - below) * t.price; EXIT WHEN n <= t.upto; below := t.upto; END LOOP; RETURN CASE WHEN FOUND THEN total ELSE -1 END; END $$
CREATE FUNCTION in_order(tiers jsonb) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE t jsonb; s text := ''; BEGIN FOR t IN SELECT jsonb_array_elements(tiers) LOOP s := concat(s, t->>'upto', ';'); END LOOP; RETURN s; END $$
CREATE FUNCTION volume(n numeric, limits int[], prices numeric[]) RETURNS numeric LANGUAGE sql IMMUTABLE AS 'SELECT n * p FROM unnest(limits, prices) u(l, p) WHERE n <= l OR l IS NULL ORDER BY l DESC NULLS LAST LIMIT 1'
CREATE FUNCTION totals(tiers jsonb) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE r record; BEGIN SELECT count(*) AS n, count(price) AS known, sum(price) AS s, sum(upto) FILTER (WHERE price > 0.1) AS f, min(upto) AS lo, max(price) AS hi, bool_and(price < 0.15) AS cheap, bool_or(price < 0.15) AS some_cheap INTO r FROM jsonb_to_recordset(tiers) AS x(upto int, price numeric); RETURN r::text; END $$
CREATE FUNCTION rebate(n numeric) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN IF NOT EXISTS (SELECT FROM generate_series(1, 3) g WHERE g * 10 < n) THEN RETURN 0; END IF; RETURN (SELECT r FROM (VALUES (100, 5), (1000, 9)) v(k, r) JOIN unnest(ARRAY[100, 1000]) WITH ORDINALITY u(k, i) USING (k) WHERE k < n AND i > 0); EXCEPTION WHEN cardinality_violation THEN RETURN -1; END $$
CREATE FUNCTION of_bands(tiers jsonb) RETURNS numeric LANGUAGE sql IMMUTABLE RETURN (SELECT sum(capped(b, 50)) FROM jsonb_populate_recordset(NULL::band, tiers) b)
CREATE MATERIALIZED VIEW looped AS SELECT id, graduated(used, tiers), in_order(tiers), volume(used, limits, prices), totals(tiers), rebate(used), of_bands(tiers) FROM plan
SELECT * FROM looped ORDER BY id
SELECT id, graduated(used, tiers), in_order(tiers), volume(used, limits, prices), totals(tiers), rebate(used), of_bands(tiers) FROM plan ORDER BY id
CREATE TABLE offer (b band CHECK (capped(b, 10) < 100), tiers jsonb CHECK (graduated(10, tiers) < 5), net numeric, price numeric GENERATED ALWAYS AS (gross(net)) STORED)
INSERT INTO offer VALUES ((5, 1), '[{"upto": 100, "price": 0.2}]', 1.005) RETURNING price
INSERT INTO offer VALUES ((5, 100), '[]', 1)
INSERT INTO offer VALUES ((5, 1), '[{"upto": 100, "price": 2}]', 1)
INSERT INTO offer VALUES ((5, 1), '{}', 1)
INSERT INTO offer VALUES ((5, 1), '[]', -1)
CREATE FUNCTION bound() RETURNS int LANGUAGE sql IMMUTABLE RETURN 3
CREATE FUNCTION all_small(a int[]) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT bool_and(x < bound()) FROM unnest(a) x'
CREATE TABLE small (a int[] CHECK (all_small(a)))
INSERT INTO small VALUES ('{1,4}')
CREATE OR REPLACE FUNCTION bound() RETURNS int LANGUAGE sql IMMUTABLE RETURN 5
INSERT INTO small VALUES ('{1,4}')
CREATE OR REPLACE FUNCTION all_small(a int[]) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT bool_or(x < bound()) FROM unnest(a) x'
INSERT INTO small VALUES ('{1,9}')
INSERT INTO small VALUES ('{9}')
DROP FUNCTION all_small
CREATE DOMAIN cents AS int
CREATE FUNCTION halved(c cents) RETURNS cents LANGUAGE sql IMMUTABLE RETURN c / 2
ALTER DOMAIN cents ADD CHECK (VALUE <> 1)
SELECT halved(2)
