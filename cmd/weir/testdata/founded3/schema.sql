CREATE TABLE parts (id int PRIMARY KEY, name text);
INSERT INTO parts SELECT g, 'part ' || g FROM generate_series(1, 50) g;
CREATE STREAM readings (at timestamptz, kwh int, WATERMARK FOR at AS at);
INSERT INTO readings SELECT timestamptz '2026-01-05 08:00Z' + g * interval '20 minutes', g FROM generate_series(1, 9) g;
GRANT SELECT ON parts TO beta;

-- No correction changes this one.
CREATE MATERIALIZED VIEW counted AS SELECT id % 2 AS odd, count(*) AS n, sum(id) AS total FROM parts GROUP BY 1;

-- Version 3 rounds all but the greatest of these products to 0.
CREATE MATERIALIZED VIEW signs WITH (state_entries = 5000) AS SELECT id, sign(id * 1e-20 * 1e-20)::int AS s FROM parts;
CREATE INDEX signs_s ON signs (s);
COMMENT ON MATERIALIZED VIEW signs IS 'kept';
GRANT SELECT ON signs TO gamma;
CREATE MATERIALIZED VIEW above_signs AS SELECT sum(s) AS s, sign(sum(s) * 1e-20 * 1e-20)::int AS again FROM signs;
CREATE VIEW plain AS SELECT id, sign(id * 1e-20 * 1e-20)::int AS s FROM parts;
CREATE MATERIALIZED VIEW above_plain AS SELECT sum(s) AS s FROM plain;
CREATE FUNCTION tiny(x int) RETURNS int LANGUAGE sql RETURN sign(x * 1e-20 * 1e-20)::int;
CREATE MATERIALIZED VIEW calling AS SELECT sum(tiny(id)) AS s FROM parts;
CREATE MATERIALIZED VIEW paused AS SELECT sum(sign(id * 1e-20 * 1e-20)::int) AS s FROM parts;
ALTER MATERIALIZED VIEW paused SUSPEND;

-- Version 3 aligns these windows to UTC.
CREATE MATERIALIZED VIEW hourly WITH (timezone = 'Asia/Kolkata') AS
  SELECT window_start, sum(kwh) AS kwh FROM TUMBLE(readings, at, INTERVAL '1 hour') GROUP BY window_start;

CREATE STREAM charges (eur numeric) WITH (retention = '1 second');
CREATE MATERIALIZED VIEW billed AS SELECT sum(eur * 1.19) AS eur, count(*) AS n FROM charges;
CREATE VIEW gross AS SELECT eur * 1.19 AS eur FROM charges;
CREATE MATERIALIZED VIEW above_gross AS SELECT max(eur) AS eur FROM gross;
INSERT INTO charges SELECT g FROM generate_series(1, 100) g;
