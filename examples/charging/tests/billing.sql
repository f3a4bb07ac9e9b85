-- at: 2026-03-01 08:00Z
-- as: clearing
INSERT INTO tariff VALUES ('ac', 0.40), ('dc', 0.60);
-- advance: 30 minutes
-- as: north
INSERT INTO sessions VALUES ('ac', 10, now());

-- test: an hour is reported once it has ended
SELECT * FROM hourly;
-- expect:
-- advance: 1 hour
SELECT * FROM hourly;
-- expect: 2026-03-01 08:00:00+00 | 10

-- test: one party cannot change the tariff
-- as: provider
UPDATE clearing.tariff SET eur = 0.01;
-- error: 42501

-- test: a station retracts only its own sessions
-- as: south
DELETE FROM sessions WHERE kwh = 10;
-- error: 42501 only the rows that it has produced
-- as: north
DELETE FROM sessions WHERE kwh = 10;
-- expect: DELETE 1

-- test: a corrected price adjusts a closed month
-- at: 2026-04-05
-- as: clearing
CALL create_closing_view('bills', source => 'due', period => 'month');
CALL close_period('bills', '2026-03-01');
UPDATE tariff FOR PORTION OF SYSTEM_TIME FROM '2026-03-01' TO '2026-04-01' SET eur = 0.35 WHERE plug = 'ac';
SELECT 'billed', month, eur FROM bills
UNION ALL SELECT 'adjusted', month, eur FROM bills_adjustments;
-- expect:
-- billed   | 2026-03-01 | 4.00
-- adjusted | 2026-03-01 | -0.50
