-- A shop; this comment has a semicolon.
CREATE STREAM sales (region text, product text, customer bigint, amount numeric(10,2),
  ts timestamptz, WATERMARK FOR ts AS ts - INTERVAL '5 seconds');
CREATE TABLE products (product text PRIMARY KEY, "Category" text);
INSERT INTO products VALUES ('tea', 'drinks');
CREATE SCHEMA depot;
CREATE TYPE state AS ENUM ('new', 'used');
CREATE TABLE depot.stock (region text, id serial, state state, n int, PRIMARY KEY (region, id))
  WITH (history = true);
CREATE UNIQUE INDEX ON depot.stock (region, n);
CREATE ROLE till;
GRANT INSERT ON sales TO till;
CREATE FUNCTION gross(x numeric) RETURNS numeric LANGUAGE sql IMMUTABLE RETURN x * 1.2;

CREATE VIEW large AS SELECT * FROM sales WHERE amount > 100;
CREATE MATERIALIZED VIEW hourly AS
  SELECT window_start, product, count(*) AS n, avg(amount) -- per hour
  FROM TUMBLE(sales, ts, INTERVAL '1 hour') GROUP BY window_start, product
  EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW corrected WITH (allowed_lateness = '1 hour') AS
  SELECT window_end, sum(amount) FROM TUMBLE(sales, ts, INTERVAL '1 day') GROUP BY 1
  EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW "By Category" AS
  SELECT "Category", sum(gross(amount)) AS total, count(DISTINCT customer) AS customers
  FROM large JOIN products USING (product) GROUP BY 1 HAVING count(*) > 1;
CREATE INDEX ON "By Category" (total);
CREATE MATERIALIZED VIEW best AS SELECT * FROM "By Category" ORDER BY total DESC LIMIT 3;
CREATE MATERIALIZED VIEW by_region AS SELECT region, max(amount) FROM sales GROUP BY region;
CREATE VIEW depot.spread AS SELECT state, stddev(n) FROM depot.stock GROUP BY state;
CREATE MATERIALIZED VIEW stocked AS SELECT sum(n) FROM sales
  JOIN depot.stock FOR SYSTEM_TIME AS OF sales.ts ON stock.region = sales.region AND id = customer::int;
COMMENT ON MATERIALIZED VIEW best IS 'the top three' -- no semicolon
