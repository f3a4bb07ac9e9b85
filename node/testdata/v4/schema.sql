-- Follows ../v2/schema.sql, and stores each kind of state that version 4 adds. make adds the roles and the joint objects.
CREATE DOMAIN quantity AS numeric(60,2) CHECK (VALUE >= 0);
CREATE TYPE address AS (city text, zip int);
CREATE FUNCTION doubled(x numeric) RETURNS numeric IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN 2 * x; END $$;
CREATE TABLE holdings (account text PRIMARY KEY, units quantity, payee address);
CREATE INDEX ON holdings (units);
CREATE MATERIALIZED VIEW supply AS SELECT sum(doubled(units)) AS units FROM holdings;
INSERT INTO holdings VALUES ('a', 1e50 + 0.25, ('Bergen', 5003)), ('b', 7, NULL);
ALTER TABLE holdings ADD CONSTRAINT round_lots CHECK (units >= 10) NOT VALID;
GRANT SELECT (account) ON holdings TO analysts;

CREATE TABLE bookings (room text, during int4range, EXCLUDE USING gist (room WITH =, during WITH &&));
CREATE TABLE outages (hours int4multirange, during int4range PRIMARY KEY);
CREATE MATERIALIZED VIEW booked AS SELECT room, range_agg(during) AS during FROM bookings GROUP BY room;
CREATE MATERIALIZED VIEW disturbed AS SELECT b.room, b.during FROM bookings b JOIN outages o ON o.during && b.during;
CREATE STREAM booking_log (room text, hours int);
CREATE FUNCTION log_booking() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO booking_log VALUES (NEW.room, upper(NEW.during) - lower(NEW.during)); RETURN NEW; END $$;
CREATE TRIGGER logged AFTER INSERT ON bookings FOR EACH ROW EXECUTE FUNCTION log_booking();
CREATE PROCEDURE book(which text, hours int4range, OUT total bigint) SECURITY DEFINER LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO bookings VALUES (which, hours); SELECT count(*) INTO total FROM bookings; END $$;
INSERT INTO outages VALUES ('{[4,5),[7,8)}', '[4,8)');
CALL book('r1', '[1,3)', NULL);
CALL book('r1', '[5,6)', NULL);

CREATE STREAM ticks (id int, price numeric(6,2), note text, at timestamptz, WATERMARK FOR at AS at)
  WITH (backlog_retention = '36500 days');
CREATE STREAM manual_ticks (id int, price numeric(6,2));
CREATE VIEW all_ticks AS SELECT id, price FROM ticks UNION ALL SELECT id, price FROM manual_ticks;
CREATE MATERIALIZED VIEW arrived AS SELECT price FROM all_ticks;
CREATE MATERIALIZED VIEW latest AS SELECT last_value(price) AS price FROM arrived;
CREATE MATERIALIZED VIEW calendar AS SELECT window_start, sum(price) AS price
  FROM TUMBLE(ticks, at, INTERVAL '1 month', 'Europe/Berlin') GROUP BY window_start EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW running AS SELECT at, sum(price) OVER (ORDER BY at) AS price FROM ticks EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW bursts AS SELECT window_start, count(*) AS n FROM SESSION(ticks, at, INTERVAL '1 hour')
  GROUP BY window_start, window_end EMIT ON WINDOW CLOSE;
INSERT INTO ticks VALUES (1, 9, 'first', '2026-01-31 22:30Z'), (2, 5, NULL, '2026-01-31 23:30Z'), (3, 1, NULL, '2026-03-05 12:00Z');
INSERT INTO manual_ticks VALUES (4, 2);

CREATE STREAM payments (id int, eur numeric(4,2), note text) WITH (backlog_retention = '36500 days');
CREATE TABLE rates (currency text PRIMARY KEY, eur numeric) WITH (history = true, backlog_retention = '36500 days');
INSERT INTO rates VALUES ('usd', 0.90);
INSERT INTO payments VALUES (1, 10.50, 'old shape');
ALTER STREAM payments DROP COLUMN note;
ALTER STREAM payments ALTER COLUMN id TYPE bigint, ALTER COLUMN eur TYPE numeric(12,3);
CREATE MATERIALIZED VIEW paused AS SELECT currency, sum(p.eur / r.eur)::numeric(12,2) AS amount FROM payments p, rates r GROUP BY 1;
ALTER MATERIALIZED VIEW paused SUSPEND;
INSERT INTO payments VALUES (5000000000, 1000.125);
UPDATE rates SET eur = 0.80;
UPDATE rates FOR PORTION OF SYSTEM_TIME FROM '2026-01-01' TO now() SET eur = 0.85 WHERE eur = 0.90;

CREATE STREAM deliveries (month date, plug text, kwh int) WITH (lineage = true);
CREATE MATERIALIZED VIEW monthly AS SELECT month, 0.30 * sum(kwh) AS eur FROM deliveries GROUP BY month;
INSERT INTO deliveries VALUES ('2026-01-01', 'ac', 10), ('2026-01-01', 'dc', 20), ('2026-02-01', 'ac', 30);

-- The second query inherits the aggregate of the first, and moves a column under its reader.
CREATE STREAM visits (page text);
CREATE MATERIALIZED VIEW hits AS SELECT page, count(*) AS n FROM visits GROUP BY page;
CREATE MATERIALIZED VIEW all_hits AS SELECT sum(n) AS n FROM hits;
INSERT INTO visits VALUES ('/'), ('/');
INSERT INTO visits VALUES ('/about');
ERASE FROM visits WHERE weir_offset BETWEEN 0 AND 1;
CREATE OR REPLACE MATERIALIZED VIEW hits AS SELECT 10 * count(*) AS n, page FROM visits GROUP BY page;

CREATE TABLE statements (customer text DEFAULT current_subject(), month int, eur numeric, PRIMARY KEY (customer, month));
ALTER TABLE statements ENABLE ROW LEVEL SECURITY, SET (blinded = true);
CREATE POLICY own ON statements TO customers USING (customer = current_subject());
CREATE POLICY held ON statements TO analysts USING (customer IN (SELECT 'weir/' || account FROM holdings));
GRANT SELECT, INSERT ON statements TO customers, analysts;
INSERT INTO statements VALUES ('weir/ann', 1, 12.40), ('weir/b', 1, 7.10);
