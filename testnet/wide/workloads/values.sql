-- rows: 5000
CREATE TABLE v (id int PRIMARY KEY, at timestamp, amount numeric(12, 2), wide numeric(78, 0), x float8, doc jsonb, tags text[], line text);
INSERT INTO v SELECT i, timestamp '2020-01-01' + i * interval '1 min', i * {salt} % 9973 / 7.0, i * 1e45 + i, i * {salt} % 1000 / 1000.0, jsonb_build_object('a', i % 100, 'b', jsonb_build_array(i, 2, 3), 'c', jsonb_build_object('d', 'x' || i % 50)), ARRAY['t' || i % 20, 'u' || i % 7], 'call ' || md5(i::text) || ' to Zürich' FROM generate_series(1, {n}) i;
CREATE TABLE booking (id int PRIMARY KEY, during tsrange, EXCLUDE USING gist (during WITH &&));
INSERT INTO booking SELECT i, tsrange(timestamp '2020-01-01' + i * interval '1 h', timestamp '2020-01-01' + (i + 1) * interval '1 h') FROM generate_series(1, {n} / 2) i;
CREATE FUNCTION remainders(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE s int := 0; BEGIN FOR i IN 1..10 LOOP s := s + x % i; END LOOP; RETURN s; END $$;
CREATE FUNCTION amount_of(k int) RETURNS numeric LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (SELECT amount FROM v WHERE id = k); END $$;
CREATE FUNCTION rounds(n int) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE s bigint := 0; BEGIN FOR i IN 1..n LOOP s := s + i % 7; END LOOP; RETURN s; END $$;
CREATE FUNCTION appended(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ DECLARE a int[] := '{}'; BEGIN FOR i IN 1..n LOOP a := a || i; END LOOP; RETURN a[n]; END $$;
ANALYZE v, booking;
-- json_extract: linear 3
SELECT sum((doc ->> 'a')::int), count(*) FILTER (WHERE doc #>> '{c,d}' = 'x7') FROM v;
-- json_contains: linear 3
SELECT count(*) FROM v WHERE doc @> '{"a": 5}' OR doc ? 'z';
-- json_change: linear 1
SELECT sum(length((jsonb_set(doc, '{a}', '1') || '{"z": 1}')::text)) FROM v;
-- json_elements: linear 1
SELECT count(*) FROM v, jsonb_array_elements(doc -> 'b');
-- json_of_rows: linear 1
SELECT length(jsonb_agg(to_jsonb(v))::text) FROM v WHERE id <= {n} / 20;
-- array_contains: linear 3
SELECT count(*) FROM v WHERE tags @> '{t3}' OR 'u2' = ANY (tags);
-- array_unnest: linear 3
SELECT tag, count(*) FROM v, unnest(tags) tag GROUP BY 1;
-- array_subscripts: linear 1
SELECT sum(a[i]) FROM (SELECT array_agg(id ORDER BY id) a FROM v WHERE id <= {n} / 4) x, generate_subscripts(a, 1) i;
-- wide_numerics: linear 3
SELECT sum(wide), sum(wide * 3), max(wide) FROM v;
-- numeric_functions: linear 1
SELECT sum(round(ln(amount + 1), 6) + round(sqrt(amount), 6)) FROM v WHERE id <= {n} / 10;
-- money_arithmetic: linear 3
SELECT sum(round(amount * 1.19 / 3, 2)) FROM v;
-- trigonometry: linear 1
SELECT round(sum(acos(least(1, sin(x) * sin(0.3) + cos(x) * cos(0.3) * cos(x / 2))))) FROM v;
-- text_functions: linear 3
SELECT sum(length(upper(line) || split_part(line, ' ', 2) || replace(line, 'a', 'bb'))) FROM v;
-- regular_expressions: linear 1
SELECT sum(length(regexp_replace(line, '[0-9]+', '#', 'g'))) FROM v;
-- format_times: linear 3
SELECT max(to_char(at, 'YYYY-MM-DD HH24:MI')), max(at AT TIME ZONE 'UTC' AT TIME ZONE 'Europe/Zurich') FROM v;
-- range_overlap: constant 50
SELECT id FROM booking WHERE during && tsrange('2020-01-02', '2020-01-03');
-- function_with_loop: linear 1
SELECT sum(remainders(id)) FROM v;
-- function_with_query: linear 1
SELECT sum(amount_of(id)) FROM v;
-- long_loop: linear 1
SELECT rounds({n} * 10);
-- array_variable: linear 1
SELECT appended({n} / 5);
-- long_recursion: linear 1
WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < {n}) SELECT sum(i) FROM r;
