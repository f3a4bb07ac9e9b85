CREATE TABLE moments (id int PRIMARY KEY, tz timestamptz, ts timestamp, d date, iv interval);
INSERT INTO moments VALUES (1, '2026-02-28 20:00Z', '2026-03-01 04:00', '2026-03-01', '1 mon'), (2, '2026-03-28 01:30Z', '2026-03-29 02:30', '2026-03-29', '1 day'), (3, '2026-03-29 01:00Z', '2026-03-08 02:30', '2026-03-08', '-1 day 1 hour');
INSERT INTO moments VALUES (4, '2026-10-25 00:30Z', '2026-10-25 02:30', '2026-10-25', '1 hour'), (5, '2026-10-25 01:15:00.5Z', '2026-11-01 01:30', '2018-11-04', '1 year 2 mons 3 days 04:05:06.7'), (6, '1890-01-01 00:00Z', '0044-03-15 12:00 BC', '0044-03-15 BC', '0'), (7, '2100-07-01 12:00Z', '2100-07-01 12:00', '2100-07-01', '-6 mons');
CREATE VIEW local_days AS SELECT id, tz::date AS day, date_trunc('month', tz) AS month, tz AT TIME ZONE 'UTC' AS utc, tz::text AS shown, (SELECT max(g) FROM generate_series(tz, tz + interval '50 hours', '1 day') g) AS later FROM moments;
CREATE FUNCTION day_of(t timestamptz) RETURNS date LANGUAGE sql RETURN t::date;
CREATE FUNCTION utc_of(t timestamptz) RETURNS timestamp LANGUAGE sql RETURN t AT TIME ZONE 'UTC';
