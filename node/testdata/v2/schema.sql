CREATE SCHEMA grid;
CREATE TYPE tariff AS ENUM ('flat', 'night', 'peak');
CREATE TABLE cities (id serial PRIMARY KEY, name varchar(40) NOT NULL UNIQUE, zone inet);
CREATE TABLE meters (meter text PRIMARY KEY, city int NOT NULL REFERENCES cities ON DELETE CASCADE, kind tariff DEFAULT 'flat',
  price numeric(8,4) NOT NULL DEFAULT 0.30 CHECK (price >= 0), tags text[], extra jsonb) WITH (history = true);
CREATE TABLE grid.notes (at date, said text, words int GENERATED ALWAYS AS (length(said)) STORED);
CREATE INDEX meters_city ON meters (city) WHERE price > 0;
COMMENT ON TABLE meters IS 'one row for each meter';
CREATE STREAM readings (meter text NOT NULL, at timestamp NOT NULL, kwh numeric(12,3),
  WATERMARK FOR at AS at - INTERVAL '5 minutes') WITH (retention = '36500 days');
CREATE FUNCTION cents(x numeric) RETURNS numeric LANGUAGE SQL RETURN round(x * 100, 0);
CREATE VIEW places AS SELECT m.meter, c.name AS city, m.price FROM meters m JOIN cities c ON c.id = m.city;
CREATE MATERIALIZED VIEW usage_hourly AS SELECT window_start, meter, count(*) AS n, sum(kwh) AS kwh
  FROM TUMBLE(readings, at, INTERVAL '1 hour') GROUP BY window_start, meter EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW bills AS SELECT p.city, p.meter, cents(sum(r.kwh * p.price)) AS cents, max(r.kwh) AS peak
  FROM readings r JOIN places p USING (meter) GROUP BY p.city, p.meter;
CREATE MATERIALIZED VIEW top_meters AS SELECT * FROM (SELECT meter, kwh, at,
  row_number() OVER (PARTITION BY meter ORDER BY kwh DESC, at) AS rn FROM readings) t WHERE rn <= 3;
CREATE MATERIALIZED VIEW sessions AS SELECT meter, window_start, window_end, count(*) AS n
  FROM SESSION(readings, at, INTERVAL '30 minutes') GROUP BY meter, window_start, window_end;
CREATE MATERIALIZED VIEW city_totals AS SELECT city, sum(cents) AS cents, count(*) AS meters FROM bills GROUP BY city;
INSERT INTO cities (name, zone) VALUES ('Bergen', '10.1.0.0/16'), ('Oslo', NULL), ('Tromsø', '::1');
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO meters VALUES ('m1', 1, 'night', 0.25, '{a,b}', '{"floor": 2}'), ('m2', 2, DEFAULT, DEFAULT, NULL, NULL),
  ('m3', 2, 'peak', 0.41, '{}', '[]'), ('m4', 3, DEFAULT, 0, NULL, NULL);
UPDATE meters SET price = price + 0.01 WHERE city = 2 RETURNING meter, now() IS NOT NULL;
INSERT INTO grid.notes SELECT date '2026-01-01' + g, repeat('so it is. ', g) FROM generate_series(1, 5) g;
NOTIFY meters, 'there';
COMMIT;
CREATE TABLE grid.parts (n int PRIMARY KEY, square bigint);
