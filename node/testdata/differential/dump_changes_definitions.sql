CREATE SEQUENCE q
CREATE TABLE t (gone int, id int GENERATED ALWAYS AS IDENTITY, n serial, minus bigint DEFAULT -nextval('q'), m mood DEFAULT 'ok' CHECK (m < 'ecstatic'), ms mood[] DEFAULT '{sad}', u int, half numeric DEFAULT 1::numeric / 2, label text DEFAULT 'n' || nextval('q'))
ALTER TABLE t DROP gone
CREATE UNIQUE INDEX ON t (u) NULLS NOT DISTINCT
CREATE UNIQUE INDEX ON t (m) WHERE m = 'happy'
INSERT INTO t DEFAULT VALUES
INSERT INTO t DEFAULT VALUES
INSERT INTO t (m, u) VALUES ('sad', 1), ('happy', 2)
INSERT INTO t (m, u) VALUES ('happy', 3)
INSERT INTO t (m, u) VALUES ('ecstatic', 4)
SELECT m FROM t ORDER BY m #ordered
CREATE TABLE u (s text COLLATE "C", d date CHECK (extract(dow FROM d) < 6), at timestamp DEFAULT (to_timestamp(0) AT TIME ZONE 'UTC'), n bigint DEFAULT nextval('q') + currval('q'))
SET TimeZone = 'Asia/Tokyo'
INSERT INTO u VALUES ('É', '2024-01-01') RETURNING lower(s)
ALTER TABLE u ALTER d TYPE timestamp
INSERT INTO u VALUES ('x', '2024-01-06')
CREATE VIEW v AS SELECT nullif(n, 0) AS u, at AT TIME ZONE 'UTC' AS z, ARRAY[(SELECT max(id) FROM t)] AS a FROM u WHERE at = at
TABLE v
