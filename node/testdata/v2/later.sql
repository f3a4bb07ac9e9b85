INSERT INTO readings VALUES ('m1', '2026-01-01 00:00:30', 9.5);
CREATE OR REPLACE MATERIALIZED VIEW city_totals AS SELECT city, sum(cents) AS cents, count(*) AS meters, max(peak) AS peak
  FROM bills GROUP BY city;
ALTER TABLE meters ADD COLUMN since date DEFAULT '2025-06-01';
DELETE FROM cities WHERE name = 'Tromsø';
SELECT pg_advisory_lock(7), pg_advisory_lock_shared(1, 2);
