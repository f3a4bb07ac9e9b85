CREATE TABLE wallet (id int PRIMARY KEY, wei numeric(78, 0), price numeric(65, 30), v numeric, cents numeric(10, 2))
INSERT INTO wallet VALUES (1, 115792089237316195423570985008687907853269984665640564039457584007913129639935, 123456789012.5, 0.000000000000000000000000000000000000000012, 'NaN')
INSERT INTO wallet VALUES (2, -5, 0.1, 99999999999999999999.000000000000000001, 1.005), (3, 1e40, 1e-31, 1.0, 2), (4, 'NaN', NULL, 1e100, NULL)
INSERT INTO wallet (id, wei) VALUES (5, 1e78)
INSERT INTO wallet (id, cents) VALUES (5, 'Infinity')
SELECT * FROM wallet #read
SELECT sum(wei), avg(wei), sum(price), avg(price), sum(v), avg(v), sum(cents), count(v) FROM wallet #read
SELECT sum(wei), avg(wei), stddev(wei), var_pop(price), stddev_pop(v), min(v), max(wei) FROM wallet WHERE id < 4 #read
SELECT sum(v), avg(v), variance(v), sum(DISTINCT v), avg(DISTINCT v) FROM wallet WHERE id IN (2, 3) #read
SELECT variance(x), stddev(x) FROM (VALUES (9223372036854775807), (-9223372036854775807)) t (x) #read
SELECT id, sum(v) OVER w, avg(wei) OVER w, stddev(v) OVER w FROM wallet WINDOW w AS (ORDER BY id ROWS 1 PRECEDING) #read
SELECT id, count(*) OVER (ORDER BY v RANGE BETWEEN 1e-30 FOLLOWING AND 'Infinity' FOLLOWING), count(*) OVER (ORDER BY wei RANGE 1e40 PRECEDING) FROM wallet #read
SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'wallet'::regclass AND attnum > 0 #read
SELECT column_name::text, numeric_precision::int, numeric_scale::int FROM information_schema.columns WHERE table_name = 'wallet' #read
-- Views follow insertions and retractions of wide values.
CREATE MATERIALIZED VIEW totals AS SELECT id % 2 AS odd, sum(wei) AS w, avg(v) AS a, stddev(v) AS s, max(v) AS m, sum(cents) AS c, count(cents) AS n FROM wallet GROUP BY 1
CREATE MATERIALIZED VIEW by_value AS SELECT v, count(*) AS n, sum(v * price) AS p FROM wallet GROUP BY v
CREATE MATERIALIZED VIEW running AS SELECT id, sum(v) OVER (ORDER BY id) AS s FROM wallet
INSERT INTO wallet (id, v) VALUES (6, 'Infinity'), (8, '-Infinity'), (7, 'Infinity')
SELECT * FROM totals #read
SELECT * FROM running #read
DELETE FROM wallet WHERE id IN (1, 7, 8)
SELECT * FROM totals #read
UPDATE wallet SET v = 1.5, wei = 7 WHERE id IN (4, 6)
SELECT * FROM totals #read
SELECT * FROM by_value #read
SELECT * FROM running #read
-- Keys and indexes order wide values among narrow ones.
CREATE TABLE k (n numeric PRIMARY KEY, m numeric(100, 50))
CREATE INDEX ON k (m)
INSERT INTO k SELECT x::numeric, CASE WHEN abs(x::numeric) < 1e50 THEN x::numeric END FROM unnest('{NaN,Infinity,-Infinity,0,1,-1,1e38,-1e38,1e37,1e-38,1e-39,-1e-39,1e900,1e-900,1.000000000000000000000000000000000000000001}'::text[]) x
INSERT INTO k VALUES (1.0000000000000000000000000000000000000000000)
INSERT INTO k VALUES ('nan')
SELECT n FROM k ORDER BY n #read #ordered
SELECT n FROM k ORDER BY m DESC, n #read #ordered
SELECT n FROM k WHERE n > 1 AND n <= 1e900 #read
SELECT n FROM k WHERE n >= 'Infinity' OR n = 1e-39 #read
SELECT m FROM k WHERE m = 1 OR m BETWEEN 1e-45 AND 1e-38 #read
SELECT a.n FROM k a JOIN k b ON a.n = b.m #read
ALTER TABLE k ALTER m TYPE numeric(60, 5)
SELECT * FROM k #read
-- Modifiers.
CREATE TABLE odd (a numeric(5, -2), b numeric(2, 5), c numeric(1000, 500)[])
INSERT INTO odd VALUES (1234567, 0.000994, '{1.5,NaN}')
INSERT INTO odd (a) VALUES (9999950)
INSERT INTO odd (b) VALUES (0.001)
SELECT *, c[1] FROM odd #read
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'odd'::regclass AND attnum > 0 #read
SELECT 1::numeric(1001) #read
SELECT 1::numeric(10, 1001) #read
SELECT 1::numeric(10, -1001) #read
-- Functions and casts.
SELECT 5000000000000000000000 * 3000000000000000000000 / 1000000000000000000, 1e40 + 1, 1e-40::text, 2::numeric ^ 200, exp(-100.0), factorial(40) #read
SELECT 1e300::float8::numeric, 1e-40::real::numeric, 'NaN'::float8::numeric, '-Infinity'::numeric::float8, 1e100::float8, 0.5000000000000000000000000000000000000000::int #read
SELECT 'NaN'::numeric::int #read
SELECT 'Infinity'::numeric::bigint #read
SELECT 1e400::numeric::float8 #read
SELECT scale('NaN'), min_scale('inf'), scale(1e-50), trim_scale(1.500000000000000000000000000000000000000000), sign('NaN'::numeric), round(1.5, 60), trunc(1e50 - 1, -45) #read
SELECT to_char(1e45 + 0.5, repeat('9', 50) || '.99'), to_char('NaN'::numeric, '999.99'), to_char('-inf'::numeric, '999.99'), to_char(1e-60, '9.99EEEE'), to_char('NaN'::numeric, '9.9EEEE'), to_char(1e37, repeat('9', 40) || 'V999') #read
SELECT to_number(repeat('7', 45) || '.25', repeat('9', 45) || '.99'), extract(epoch FROM 'infinity'::date), width_bucket(1e50, 0, 3e50, 9), width_bucket('inf', 0.0, 1.0, 9) #read
SELECT width_bucket('NaN', 0.0, 1.0, 9) #read
SELECT * FROM generate_series(1e30, 1e30 + 2e-20, 1e-20) #read
SELECT * FROM generate_series(1.0, 'Infinity') #read
SELECT x::numeric[], x::numeric(50, 2)[], string_to_array('1e45,NaN', ',')::numeric[], ARRAY[1e45::float8]::numeric[] FROM (VALUES ('{1e45,NaN}')) t (x) #read
CREATE TYPE amount AS (n numeric, p numeric(50, 40), at date)
SELECT '(1e50,1,2024-01-01)'::amount, x::amount FROM (VALUES ('(NaN,2,2024-01-01)')) t (x) #read
-- jsonb.
CREATE TABLE doc (j jsonb PRIMARY KEY)
INSERT INTO doc VALUES ('1e500'), ('1.000000000000000000000000000000000000000000'), ('0.0000000000000000000000000000000000000000000'), (to_jsonb(1e-450)), (to_jsonb('NaN'::numeric))
INSERT INTO doc VALUES ('1')
SELECT j FROM doc ORDER BY j #read #ordered
SELECT j::numeric + 1, jsonb_path_query_first(j, '-$ * 1e40 + 1 / 3e40'), (j::text)::jsonb FROM doc WHERE jsonb_typeof(j) = 'number' #read
SELECT jsonb_agg(n ORDER BY n), json_agg(n ORDER BY n)::text, jsonb_build_object('a', max(n), 'b', 1e-500), to_jsonb(array_agg(n ORDER BY n)) FROM k #read
SELECT to_jsonb(k), row_to_json(k)::text FROM k #read
SELECT * FROM jsonb_to_record('{"a": 1e45, "b": "NaN"}') AS t (a numeric, b numeric) #read
SELECT jsonb_path_query('[1e45]', '$[0] + 0.5') #read
-- Constraints, defaults, routines and parameters.
CREATE TABLE checked (n numeric DEFAULT 1e50 CHECK (n <> 'NaN' AND n < 1e60), twice numeric GENERATED ALWAYS AS (n * 2.5) STORED)
INSERT INTO checked DEFAULT VALUES
INSERT INTO checked VALUES ('NaN')
CREATE FUNCTION grow(x numeric, n int) RETURNS numeric LANGUAGE plpgsql AS $$ DECLARE y numeric(90, 45) := x; BEGIN FOR i IN 1..n LOOP y := y * 1.0001; END LOOP; RETURN y; END $$
INSERT INTO checked VALUES (grow(1, 30)) RETURNING *
SELECT * FROM checked #read
