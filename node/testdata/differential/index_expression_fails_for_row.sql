CREATE TABLE t (id int PRIMARY KEY, kind text, v text, at timestamptz, day date, doc jsonb)
INSERT INTO t VALUES (1, 'n', '10'), (2, 's', 'ten')
CREATE INDEX ON t ((v::int))
CREATE INDEX ON t ((v::int) DESC) WHERE kind = 'n'
INSERT INTO t VALUES (3, 'n', 'three')
INSERT INTO t VALUES (3, 'n', 'three') ON CONFLICT DO NOTHING
INSERT INTO t VALUES (3, 's', 'three'), (4, 'n', '10'), (5, 'n', '7')
UPDATE t SET kind = 'n' WHERE id = 2
SELECT id FROM t WHERE kind = 'n' AND v::int >= 8
INSERT INTO t VALUES (6, 'n', '7') ON CONFLICT ((v::int)) WHERE kind = 'n' DO NOTHING
DELETE FROM t WHERE id = 3
CREATE INDEX ON t ((100 / id))
INSERT INTO t (id) VALUES (0)
-- Only immutable expressions can be indexed.
CREATE INDEX ON t ((id + random()))
CREATE INDEX ON t ((now() - at))
CREATE INDEX ON t ((at::date))
CREATE INDEX ON t ((day::text))
CREATE INDEX ON t ((v || current_user))
CREATE INDEX ON t (sum(id))
CREATE INDEX ON t (((SELECT 1)))
CREATE INDEX ON t (lower(missing))
CREATE INDEX ON t (id) INCLUDE (lower(v))
CREATE INDEX ON t ((day + 1), extract(year FROM day), (doc ->> 'k'))
CREATE UNIQUE INDEX ON t (((at AT TIME ZONE 'UTC')::date))
INSERT INTO t (id, at) VALUES (10, '2026-03-01 01:00+00'), (11, '2026-03-01 23:00+00')
SELECT indexname FROM pg_indexes WHERE schemaname = 'p'
-- An index depends on the functions that it calls.
CREATE FUNCTION folded(s text) RETURNS text LANGUAGE sql IMMUTABLE RETURN lower(trim(s))
CREATE TABLE tag (name text)
CREATE UNIQUE INDEX by_name ON tag (folded(name))
INSERT INTO tag VALUES ('a'), (' A') ON CONFLICT (folded(name)) DO NOTHING
DROP FUNCTION folded
DROP INDEX by_name
DROP FUNCTION folded
CREATE FUNCTION same(s text) RETURNS text LANGUAGE sql IMMUTABLE RETURN s
CREATE INDEX ON tag (lower(same(name)))
CREATE OR REPLACE FUNCTION same(s text) RETURNS text LANGUAGE sql IMMUTABLE RETURN s || 'x' #refused
