CREATE OR REPLACE MATERIALIZED VIEW public.monthly FROM WINDOW month = '2026-02-01' AS
  SELECT month, 0.35 * sum(kwh) AS eur, max(kwh) AS peak FROM deliveries GROUP BY month;
INSERT INTO deliveries VALUES ('2026-01-01', 'ac', 1);
INSERT INTO ticks VALUES (5, 3, 'late', '2026-03-02 12:00Z');
INSERT INTO payments VALUES (3, 2);
INSERT INTO visits VALUES ('/');
CALL book('r1', '[3,4)', NULL);
