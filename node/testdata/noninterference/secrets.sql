-- The data of TestNonInterferenceOfInterfaces. Each paragraph is sent on its own, and probes may ask
-- for the height after it. ! is a secret text and # a secret number; both differ between the networks.
CREATE TABLE notes (id int, v text); GRANT SELECT ON notes TO PUBLIC;
CREATE TABLE orders (id serial PRIMARY KEY, v text, n float8) WITH (history = true);
CREATE INDEX by_v ON orders (v);
CREATE TABLE keyless (id int, v text);
CREATE STREAM events (id int, v text, at timestamptz, WATERMARK FOR at AS at);
CREATE STREAM loaded (id int, v text); CREATE STREAM erased (id int);
CREATE MATERIALIZED VIEW failing AS SELECT id, v::int FROM orders;
CREATE MATERIALIZED VIEW hourly AS SELECT count(*) AS id, max(v) AS v
  FROM TUMBLE(events, at, INTERVAL '1 hour') GROUP BY window_start, window_end EMIT ON WINDOW CLOSE;
CREATE VIEW plain AS TABLE orders;
CREATE SEQUENCE counter;
CREATE TABLE staff (id int PRIMARY KEY, v text, diagnosis text);
CREATE TABLE lapsed (id int PRIMARY KEY, v text);
CREATE TABLE widened (id int PRIMARY KEY, v text);
CREATE TABLE bills (who text, id int, v text, PRIMARY KEY (who, id));
GRANT SELECT ON orders, keyless, events, loaded, failing, hourly, plain, staff TO former;
GRANT SELECT ON lapsed, widened TO newcomer; GRANT SELECT ON bills TO portal;
ALTER TABLE widened ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON widened USING (id = 1);
ALTER TABLE bills ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON bills USING (who = current_subject());
ALTER TABLE bills SET (blinded = true)

INSERT INTO orders (v, n) SELECT '!', g * # FROM generate_series(1, #) g;
INSERT INTO keyless SELECT g, '!' FROM generate_series(1, #) g;
INSERT INTO staff VALUES (1, '1', '!');
INSERT INTO staff SELECT g, '!', '!' FROM generate_series(2, #) g;
INSERT INTO widened VALUES (1, '1'), (2, '!');
INSERT INTO lapsed VALUES (1, '1');
INSERT INTO bills VALUES ('weir/ann', 1, '1');
INSERT INTO bills SELECT 'weir/!', g, '!' FROM generate_series(1, #) g;
INSERT INTO erased SELECT generate_series(0, #);
SELECT setval('counter', #)

INSERT INTO events SELECT g, '!', timestamptz '2020-01-01' + g * interval '1 hour'
  FROM generate_series(1, #) g

-- Late rows.
INSERT INTO events SELECT g, '!', '2019-01-01' FROM generate_series(1, #) g

ERASE FROM erased WHERE weir_offset BETWEEN 0 AND #

CREATE MODEL forecast WITH (kind = 'linear', label = 'n') AS SELECT id, n FROM orders

CALL propose($$CREATE TABLE tariff (id int, v text); INSERT INTO tariff VALUES (#, '!')$$)

REVOKE SELECT ON orders, keyless, events, loaded, failing, hourly, plain, staff FROM former;
REVOKE SELECT ON lapsed FROM newcomer

INSERT INTO lapsed VALUES (2, '!')

-- What the newcomer gets has no secrets any more.
DELETE FROM lapsed WHERE id > 1; DELETE FROM staff WHERE id > 1; DELETE FROM widened WHERE id > 1

ALTER TABLE staff DROP COLUMN diagnosis

GRANT SELECT ON staff, lapsed TO newcomer; ALTER POLICY few ON widened USING (id < 9)

INSERT INTO notes VALUES (1, 'the end')
