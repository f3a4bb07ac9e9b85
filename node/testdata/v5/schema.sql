-- Follows ../v2/schema.sql, and stores each kind of state that version 5 adds. make adds the roles, the joint objects and the database.
CREATE STREAM deliveries (month date, plug text, kwh int);
INSERT INTO deliveries VALUES ('2026-01-01', 'ac', 10), ('2026-01-01', 'dc', 20), ('2026-02-01', 'ac', 30);

CREATE TABLE journal (id serial, eur numeric) WITH (append_only = true);
INSERT INTO journal (eur) VALUES (1.5), (2.5);
CREATE TABLE keyed_later (id int, note text);
INSERT INTO keyed_later VALUES (2, 'b'), (1, 'a');
ALTER TABLE keyed_later ADD PRIMARY KEY (id);

CREATE SCHEMA reports;
ALTER DEFAULT PRIVILEGES IN SCHEMA reports GRANT SELECT ON TABLES TO analysts;
CREATE TABLE reports.daily (n int);
CREATE SCHEMA locked;
REVOKE USAGE ON SCHEMA locked FROM PUBLIC;

CREATE FUNCTION rows_of(relation regclass) RETURNS bigint LANGUAGE plpgsql SET app.caller = 'rows_of' AS $$
  DECLARE n bigint; BEGIN EXECUTE format('SELECT count(*) FROM %s', relation) INTO n; RETURN n; END $$;

-- One view has a failed row, and another has left out a late one.
CREATE STREAM ticks (at timestamptz, n int, WATERMARK FOR at AS at);
CREATE MATERIALIZED VIEW inverses WITH (on_error = 'warn') AS SELECT sum(100 / n) AS total FROM ticks;
CREATE MATERIALIZED VIEW hourly AS SELECT window_start, count(*) AS n FROM TUMBLE(ticks, at, INTERVAL '1 hour')
  GROUP BY window_start EMIT ON WINDOW CLOSE;
INSERT INTO ticks VALUES ('2026-01-01 08:00Z', 0), ('2026-01-01 12:00Z', 4);
INSERT INTO ticks VALUES ('2026-01-01 08:30Z', 5);

-- More rows than a block takes: a load into a stream, and a staged job.
CREATE STREAM many (n int);
INSERT INTO many SELECT n % 7 FROM generate_series(1, 100001) n;
CREATE TABLE counters (id int PRIMARY KEY, n int);
INSERT INTO counters SELECT n, 1 FROM generate_series(1, 100001) n ON CONFLICT (id) DO UPDATE SET n = counters.n + 1;
DELETE FROM counters WHERE id > 3;
