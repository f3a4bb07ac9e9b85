-- Follows ../v2/schema.sql, and stores each kind of state that version 3 adds.
CREATE STREAM charges (meter text, kwh numeric) WITH (lineage = true);
CREATE MATERIALIZED VIEW charged AS SELECT meter, sum(kwh) AS kwh FROM charges GROUP BY meter;
INSERT INTO charges VALUES ('m1', 14.0), ('m2', 3.50), ('m1', 27.2);

CREATE STREAM estimates (meter text, kwh int, at timestamptz, WATERMARK FOR at AS at) WITH (corrections = true);
SET timezone = 'Europe/Oslo';
CREATE MATERIALIZED VIEW estimated AS SELECT at::date AS day, sum(kwh) AS kwh FROM estimates GROUP BY 1;
RESET timezone;
INSERT INTO estimates VALUES ('m1', 5, '2026-01-05 08:00Z'), ('m1', 7000, '2026-01-05 09:00Z'), ('m1', 2, '2026-01-05 23:30Z');
DELETE FROM estimates WHERE weir_offset = 1;

CREATE TABLE demand (day int PRIMARY KEY, temp float8, kwh float8);
INSERT INTO demand SELECT g, g % 17, 60 - 2 * (g % 17) + g % 3 FROM generate_series(1, 60) g;
CREATE MATERIALIZED VIEW demand_fit AS SELECT linreg(kwh, temp) AS c FROM demand;
CREATE MATERIALIZED VIEW demand_watch AS SELECT day, ewma(kwh, 0.5) OVER days AS smoothed,
  holt_winters(kwh, 0.5, 0.1, 0.3, 3) OVER days AS tomorrow, anomaly(kwh) OVER days AS z FROM demand WINDOW days AS (ORDER BY day);
CREATE MODEL heating WITH (kind = 'boosted_trees', label = 'kwh', iterations = 5, depth = 2) AS SELECT temp, kwh FROM demand;

CREATE AGGREGATE spread(x float8) RETURNS float8 LANGUAGE sql RETURN max(x) - min(x);
CREATE FUNCTION coldest(n int DEFAULT 2) RETURNS TABLE (day int) LANGUAGE sql AS $$ SELECT day FROM demand ORDER BY temp, day LIMIT n $$;
CREATE MATERIALIZED VIEW computed AS SELECT luhn(day) AS valid, mean_price(kwh::bigint, day) AS mean, spread(kwh) FROM demand GROUP BY 1;

CREATE TABLE invoices (customer text, month int, amount numeric DEFAULT cents(1), PRIMARY KEY (customer, month));
ALTER TABLE invoices ENABLE ROW LEVEL SECURITY, SET (blinded = true);
CREATE POLICY own ON invoices USING (customer = current_user);
GRANT SELECT ON invoices TO alice;
INSERT INTO invoices VALUES ('alice', 1, 12.40), ('alice', 2, DEFAULT), ('bob', 1, 7.10);

CREATE TABLE letters (id int PRIMARY KEY, title text, body text, fields json, until timestamp) WITH (history = true);
CREATE UNIQUE INDEX ON letters (upper(title));
CREATE MATERIALIZED VIEW bodies AS SELECT body, count(*) AS n FROM letters GROUP BY body;
INSERT INTO letters VALUES (1, 'blå', repeat('long ', 20000), '{"b": 1.0,  "a": 2}', 'infinity'), (2, 'gone', '', NULL, NULL);
ERASE FROM letters WHERE id = 2;

CREATE SERVER mirror FOREIGN DATA WRAPPER weir OPTIONS (trust :'trust');
CREATE TABLE linked_totals FROM NETWORK mirror VIEW charged;
CREATE STREAM linked_charges FROM NETWORK mirror STREAM charges;
