-- These statements require protocol version 3.
SET TIME ZONE 'America/New_York'; SET datestyle = 'SQL, DMY';
CREATE TABLE e (id int PRIMARY KEY, tz timestamptz, t text, old timestamp, utc timestamp DEFAULT (now() AT TIME ZONE 'UTC'), at timestamptz DEFAULT now());
INSERT INTO e (id, tz, t, old) SELECT 1, g, g, g FROM generate_series(timestamptz '08.03.2026', '08.03.2026', '1 day') g;
INSERT INTO e (id, tz, t) VALUES (2, to_timestamp('2026-03-08 23', 'YYYY-MM-DD HH24'), '09.03.2026 01:00');
UPDATE e SET tz = t::timestamptz + make_interval(days => id) WHERE id = 2;
ALTER TABLE e ALTER old TYPE timestamptz;
CREATE TABLE copied AS SELECT id, tz::date, to_jsonb(tz) AS j FROM e;
CREATE MATERIALIZED VIEW per_day AS SELECT tz::date AS day, date_trunc('day', tz) AS start, count(*) FROM e GROUP BY 1, 2;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT id, tz::text FROM e ORDER BY id;
DELETE FROM e WHERE tz::text = 'never';
COMMIT;
RESET ALL;
SELECT id, tz, t, old, utc = at AT TIME ZONE 'UTC' FROM e ORDER BY id;
SELECT * FROM copied ORDER BY id;
SELECT * FROM per_day ORDER BY 1;
