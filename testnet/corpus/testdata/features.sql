-- What the generators lack: streams, windows, histories, schemas, functions, models and lineage.
-- Each line is a statement. A line that begins with "? " is proven, and with "? WHY " also its lineage.
CREATE TABLE cities (id int PRIMARY KEY, name text NOT NULL)
CREATE TABLE meters (meter text PRIMARY KEY, city int, price numeric(8,4))
CREATE INDEX meters_city ON meters (city)
CREATE TABLE grid (x int, y int, z text, PRIMARY KEY (x, y))
CREATE STREAM readings (meter text NOT NULL, at timestamp NOT NULL, kwh numeric(12,3), WATERMARK FOR at AS at - INTERVAL '5 minutes')
CREATE MATERIALIZED VIEW hourly AS SELECT window_start, meter, count(*) AS n, sum(kwh) AS kwh FROM TUMBLE(readings, at, INTERVAL '1 hour') GROUP BY window_start, meter EMIT ON WINDOW CLOSE
CREATE MATERIALIZED VIEW bills AS SELECT m.city, m.meter, sum(r.kwh * m.price) AS cost FROM readings r JOIN meters m USING (meter) GROUP BY m.city, m.meter
CREATE MATERIALIZED VIEW totals AS SELECT city, sum(cost) AS cost FROM bills GROUP BY city
CREATE MATERIALIZED VIEW peaks AS SELECT * FROM (SELECT meter, kwh, at, row_number() OVER (PARTITION BY meter ORDER BY kwh DESC, at) AS rn FROM readings) t WHERE rn <= 2
CREATE MATERIALIZED VIEW inverses AS SELECT x, y, 6 / y AS q FROM grid
ALTER MATERIALIZED VIEW inverses SET (on_error = 'warn')
INSERT INTO cities VALUES (1, 'Bergen'), (2, 'Oslo'), (3, 'Tromsø')
INSERT INTO meters VALUES ('m1', 1, 0.25), ('m2', 2, 0.30), ('m3', 2, 0.41), ('m4', NULL, 0)
INSERT INTO grid VALUES (1, 0, 'a'), (1, 1, 'B'), (1, 2, 'É'), (2, 1, NULL), (2, 3, 'é'), (3, 3, '')
INSERT INTO readings VALUES ('m1', '2026-01-01 00:10', 1.5), ('m2', '2026-01-01 00:20', 2), ('m1', '2026-01-01 00:50', 4)
INSERT INTO readings VALUES ('m3', '2026-01-01 01:10', 0.5), ('m1', '2026-01-01 01:30', 3), ('m2', '2026-01-01 01:40', NULL)
INSERT INTO readings VALUES ('m1', '2026-01-01 03:00', 1), ('m2', '2026-01-01 03:10', 7)
INSERT INTO readings VALUES ('m3', '2026-01-01 00:00', 9)
? TABLE readings
? TABLE readings_late
? TABLE readings_rejected
? TABLE readings_on_time
? SELECT weir_offset, weir_height, weir_producer, kwh FROM readings WHERE weir_offset BETWEEN 2 AND 4
? SELECT count(*) FROM readings WHERE weir_height > 1 AND weir_time > '2020-01-01'
? SELECT * FROM readings WHERE weir_offset > 100
? SELECT * FROM readings ORDER BY weir_offset DESC LIMIT 2
? SELECT window_start, window_end, sum(kwh) FROM TUMBLE(readings, at, INTERVAL '1 hour') GROUP BY 1, 2
? SELECT window_start, meter, max(kwh) FROM HOP(readings, at, INTERVAL '30 minutes', INTERVAL '1 hour') GROUP BY 1, 2
? SELECT window_start, window_end, meter, count(*) FROM SESSION(readings, at, INTERVAL '45 minutes') GROUP BY 1, 2, 3
? SELECT window_end, count(*) FROM TABLE(CUMULATE(TABLE readings, DESCRIPTOR(at), INTERVAL '1' HOUR, INTERVAL '4' HOUR)) GROUP BY window_start, window_end
? SELECT window_start, count(*) FROM TABLE(TUMBLE(TABLE readings, DESCRIPTOR(at), INTERVAL '2' HOUR)) GROUP BY window_start, window_end
? SELECT TUMBLE_START(at, INTERVAL '1' HOUR), count(*) FROM readings GROUP BY TUMBLE(at, INTERVAL '1' HOUR)
? SELECT a.meter, b.meter, a.at FROM readings a JOIN readings b ON b.at BETWEEN a.at AND a.at + INTERVAL '20 minutes' AND a.meter <> b.meter
? SELECT a.meter, b.kwh FROM readings a LEFT JOIN readings b ON a.meter = b.meter AND b.at > a.at AND b.at < a.at + INTERVAL '1 hour'
? SELECT * FROM readings MATCH_RECOGNIZE (PARTITION BY meter ORDER BY at MEASURES a.kwh AS low, b.kwh AS high PATTERN (a b) DEFINE b AS b.kwh > a.kwh)
? SELECT meter, first_value(kwh), last_value(kwh) FROM readings GROUP BY meter
? SELECT meter, kwh - lag(kwh) OVER (PARTITION BY meter ORDER BY at) FROM readings
? SELECT meter, sum(kwh) OVER (ORDER BY at RANGE INTERVAL '1 hour' PRECEDING) FROM readings
? SELECT DISTINCT ON (meter) meter, kwh FROM readings ORDER BY meter, at DESC
? SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY meter ORDER BY at DESC) AS n FROM readings) r WHERE n = 1
? SELECT ewma(kwh::float8, 0.5) OVER w, anomaly(kwh::float8) OVER w FROM readings WINDOW w AS (ORDER BY at)
? SELECT linreg(x, y), corr(x, y), percentile_cont(0.5) WITHIN GROUP (ORDER BY y) FROM grid
? SELECT year(at), date(at), date_format(at, 'yyyy-MM-dd'), ifnull(kwh, 0) FROM readings
? TABLE hourly
? SELECT * FROM bills WHERE city = 2
? SELECT c.name, t.cost FROM totals t JOIN cities c ON c.id = t.city ORDER BY 2 DESC
? TABLE peaks
? TABLE inverses
? TABLE inverses_errors
? SELECT * FROM meters WHERE city = 2
? SELECT * FROM meters WHERE city IN (1, 3) OR city IS NULL
? SELECT * FROM meters WHERE meter LIKE 'm1%'
? SELECT * FROM meters ORDER BY meter DESC LIMIT 1
? SELECT min(city), max(city) FROM meters
? SELECT x, z FROM grid WHERE x = 1
? SELECT * FROM grid WHERE (x, y) > (1, 1) ORDER BY x, y LIMIT 2
? SELECT * FROM grid WHERE x IN (1, 3) AND y BETWEEN 1 AND 3
? SELECT * FROM grid ORDER BY y FETCH FIRST 2 ROWS WITH TIES
? SELECT x, y, count(*), grouping(x, y) FROM grid GROUP BY CUBE (x, y)
? SELECT lower(z), upper(z), z ILIKE 'é' FROM grid
? SELECT y FROM (SELECT y FROM grid ORDER BY y DESC) g LIMIT 1
? SELECT string_agg(z, ','), array_agg(y) FROM (SELECT * FROM grid ORDER BY y DESC, x) g
? WITH RECURSIVE r (n) AS (SELECT min(x) FROM grid UNION ALL SELECT n + 1 FROM r WHERE n < 4) TABLE r
? SELECT name, m.* FROM cities c, LATERAL (SELECT meter FROM meters WHERE city = c.id ORDER BY price LIMIT 1) m
? SET STATEMENT TimeZone = 'Europe/Oslo' FOR SELECT at::timestamptz, date_trunc('day', at::timestamptz) FROM readings
? SET STATEMENT DateStyle = 'German, DMY' FOR SELECT at::date, '02.01.2026'::date FROM readings
? SELECT 1 AS OF HEIGHT 2
? SELECT name FROM cities WHERE id = ('2'::integer) -- as a parameter is inlined
? WHY SELECT * FROM bills WHERE meter = 'm1'
? WHY SELECT * FROM totals WHERE city = 2
? WHY SELECT * FROM hourly WHERE meter = 'm1'
? WHY SELECT * FROM peaks WHERE meter = 'm2'
? WHY SELECT * FROM inverses ORDER BY q DESC LIMIT 1
CREATE TYPE level AS ENUM ('low', 'medium', 'high')
CREATE TABLE alarms (id int PRIMARY KEY, level level, tags text[], extra jsonb) WITH (history = true)
INSERT INTO alarms VALUES (1, 'high', '{a,b}', '{"floor": 2}'), (2, 'medium', NULL, '[]'), (3, 'low', '{}', NULL)
UPDATE alarms SET level = 'low' WHERE id = 2
DELETE FROM alarms WHERE id = 3
CREATE VIEW places AS SELECT m.meter, c.name FROM meters m JOIN cities c ON c.id = m.city
CREATE VIEW oslo AS SELECT meter FROM places WHERE name = 'Oslo'
CREATE FUNCTION cents(x numeric) RETURNS numeric LANGUAGE sql RETURN round(x * 100, 0)
CREATE FUNCTION cents(x int) RETURNS int LANGUAGE sql RETURN x * 100
CREATE AGGREGATE spread(x int) RETURNS int LANGUAGE sql RETURN max(x) - min(x)
CREATE FUNCTION cheapest(n int DEFAULT 2) RETURNS TABLE (meter text) LANGUAGE sql AS $$ SELECT meter FROM meters ORDER BY price LIMIT n $$
CREATE FUNCTION luhn(bigint) RETURNS boolean STRICT LANGUAGE wasm AS '$MODULE'
CREATE MODEL slope WITH (kind = 'boosted_trees', label = 'y', iterations = 2, depth = 1) AS SELECT x::float8, y::float8 FROM grid
CREATE INDEX ON cities (upper(name))
CREATE INDEX ON meters (price) WHERE price > 0
ALTER TABLE cities ADD COLUMN country text DEFAULT 'NO'
CREATE STREAM estimates (meter text, kwh int) WITH (corrections = true)
INSERT INTO estimates VALUES ('m1', 5), ('m1', 7000), ('m2', 2)
DELETE FROM estimates WHERE weir_offset = 1
CREATE STREAM clicks (url text)
INSERT INTO clicks VALUES ('/a')
INSERT INTO clicks VALUES ('/b'), ('/c')
INSERT INTO clicks VALUES ('/d')
ERASE FROM clicks WHERE weir_offset BETWEEN 1 AND 2
? SELECT max(level), min(level) FROM alarms
? SELECT id FROM alarms WHERE level > 'low' ORDER BY level
? SELECT 'medium'::level < 'high'::level, enum_range(NULL::level)
? SELECT id, t, extra -> 'floor' FROM alarms, unnest(tags) t
? SELECT id, level, weir_deleted FROM alarms_history
? SELECT id, level FROM alarms FOR SYSTEM_TIME AS OF TIMESTAMP '2020-01-01'
? SELECT r.meter, a.level FROM readings r LEFT JOIN alarms FOR SYSTEM_TIME AS OF r.at a ON a.id = r.kwh::int
? TABLE places
? SELECT count(*) FROM oslo
? SELECT cents(price), cents(city) FROM meters
? SELECT x, spread(y) FROM grid GROUP BY x
? SELECT * FROM cheapest()
? SELECT luhn(18), luhn(id) FROM cities
? SELECT x, predict(slope, x) FROM grid
? SELECT * FROM cities WHERE upper(name) = 'OSLO'
? SELECT meter FROM meters WHERE price > 0.26
? TABLE estimates
? SELECT weir_offset, kwh FROM estimates_corrections
? SELECT url FROM clicks WHERE weir_offset < 1
? SELECT url FROM clicks WHERE weir_offset > 2
CREATE SCHEMA acme
CREATE TABLE acme.cities (id int PRIMARY KEY, name text)
INSERT INTO acme.cities VALUES (7, 'Lund')
CREATE FUNCTION acme.cents(x int) RETURNS int LANGUAGE sql RETURN x * 1000
CREATE TYPE acme.size AS ENUM ('s', 'm', 'l')
? SELECT * FROM acme.cities UNION ALL SELECT id, name FROM cities
? SELECT acme.cents(1), 'm'::acme.size < 'l'
SET search_path = acme, nowhere, public
? TABLE cities
? SELECT meter, cents(city), cents(price) FROM meters
? SELECT name FROM places
? SELECT 'm'::size < 'l', 'low'::level < 'high'
? WHY SELECT * FROM totals
