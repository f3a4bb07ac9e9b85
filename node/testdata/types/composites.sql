CREATE TYPE pair AS (n int, s text)
CREATE TYPE rich AS (p pair, ps pair[], c char(3), v varchar(3), d numeric(5, 2), m mood, at timestamptz, j jsonb, js json)
CREATE TYPE pair AS (n int)
CREATE TYPE twice AS (n int, n text)
CREATE TYPE loose AS (r record)
-- Literals and casts
SELECT '(1,a)'::pair, '( 1 ,"a ""b"" \\ ,)")'::pair, '(,)'::pair, '(,"")'::pair, NULL::pair, ' (1,a b) '::pair
SELECT '(1)'::pair
SELECT '(1,a,b)'::pair
SELECT '(1,a'::pair
SELECT '(1,a)x'::pair
SELECT '(x,a)'::pair
SELECT ROW(1, 'a')::pair, ROW(1.6, 2)::pair, ROW('3', NULL)::pair, (ROW(1, 'a')::pair).s, pg_typeof(ROW(1, 'a')::pair)::text
SELECT ROW(1)::pair
SELECT ROW(1, 2, 3)::pair
SELECT ROW(now(), 2)::pair
SELECT 1::pair
SELECT ('(1,a)'::pair).x
SELECT ('(1,a)'::pair).*
SELECT x::pair, ('{"' || x || '"}')::pair[] FROM (VALUES ('(1,a)'), ('(2,)')) v (x)
SELECT ROW((1, 'a'), ARRAY[(2, 'b c')::pair], 'x', 'abcd', 1.005, 'ok', '2024-01-01 10:00+00', '{"a": 1.50}', '{"b":  1}')::rich
SELECT x::rich FROM (VALUES ('(,,,,,bad,,,)')) v (x)
SELECT '(,,,,,bad,,,)'::rich
SELECT '(,,,abcd,,,,,)'::rich
-- Columns
CREATE TABLE t (id int PRIMARY KEY, p pair DEFAULT ROW(0, 'none') CHECK ((p).n >= 0), ps pair[], r rich)
INSERT INTO t (id) VALUES (1)
INSERT INTO t VALUES (2, (10, 'b'), ARRAY[(1, 'x'), (2, 'y')]::pair[], '("(1,a)","{""(2,b)""}",x,y,1.239,ok,2024-07-01 10:00+00,[1.0],[ 1 ])')
INSERT INTO t VALUES (3, '(9,)', '{"(3,z)",NULL}'), (4, NULL, '{}'), (5, '(,)', NULL)
INSERT INTO t (id, p.s, p.n, ps[1].n) VALUES (6, 'f', 6, 7)
INSERT INTO t (id, p, p.n) VALUES (7, NULL, 6)
INSERT INTO t VALUES (7, (-1, 'b'))
INSERT INTO t VALUES (7, 5)
INSERT INTO t (id, r.v) VALUES (7, 'abcd')
SELECT * FROM t
SELECT id, p IS NULL, p IS NOT NULL, p IS DISTINCT FROM NULL, (p).n, (r).p.s, (r).ps[1].s, ps[2].n, (r).c FROM t
SELECT string_agg(id::text, ',' ORDER BY p, id), string_agg(id::text, ',' ORDER BY ps DESC, id) FROM t
SELECT id FROM t WHERE p = '(10,b)'::pair OR p < (1, 'a')::pair
SELECT id FROM t WHERE p = ROW(10, 'b'::text) OR (3, 'z')::pair = ANY (ps)
SELECT p, count(*) FROM t GROUP BY p
SELECT DISTINCT ps FROM t
SELECT coalesce(p, '(5,c)'), CASE WHEN id = 2 THEN ps ELSE ARRAY[p] END, pg_typeof(coalesce(ps, '{}'))::text FROM t
SELECT ARRAY[ROW('happy'::mood)] > ARRAY[ROW('ok'::mood)], (SELECT array_agg(m ORDER BY ARRAY[ROW(m)]) FROM unnest(enum_range(NULL::mood)) m)
SELECT to_jsonb(t), to_json(r)::text, to_jsonb(ps), jsonb_build_object('a', ps), json_build_array(ps)::text FROM t
SET timezone = 'Asia/Tokyo'
SELECT r, r::text, ARRAY[r], to_jsonb(ARRAY[r]), ('(,,,,,,2024-01-01 10:00,,)'::rich).at FROM t
RESET timezone
UPDATE t SET p.n = id, p.s = (p).s || '!' WHERE id > 2
UPDATE t SET ps[1].s = 'new', r.p.n = 5, r.ps[2] = (8, 'h') WHERE id < 4
UPDATE t SET p.x = 1
UPDATE t SET id.x = 1
UPDATE t SET p.n = DEFAULT
UPDATE t SET p.n = -1
SELECT * FROM t
CREATE UNIQUE INDEX ON t (p)
CREATE INDEX ON t (((p).n))
INSERT INTO t VALUES (8, (10, 'b'))
SELECT id FROM t WHERE p = '(10,b)'::pair
SELECT id FROM t WHERE p > '(4,)'::pair
CREATE TABLE keyed (p pair PRIMARY KEY, n int)
INSERT INTO keyed VALUES ('(10,a)', 1), ('(9,a)', 2), ('(,a)', 3)
INSERT INTO keyed VALUES ('(9,a)', 4) ON CONFLICT (p) DO UPDATE SET n = excluded.n
DELETE FROM keyed WHERE p = '(10,a)'::pair RETURNING *
SELECT * FROM keyed
-- Arrays of rows
SELECT ARRAY[ROW(1, 'a'::text), ROW(2, 'b c'::text)], ARRAY[[p, p]], array_fill(p, ARRAY[2]) FROM t WHERE id = 2
SELECT ps || p, p || ps, ps || ps, array_append(ps, NULL), array_remove(ps, ps[1]), ps[1:1], cardinality(ps), array_position(ps, ps[2]), ps @> ps[1:1], array_to_string(ps, ';') FROM t
SELECT array_agg(p ORDER BY id), array_agg(DISTINCT p), to_jsonb(array_agg(t ORDER BY id)), jsonb_agg(ps ORDER BY id) FROM t
SELECT ARRAY(SELECT p FROM t ORDER BY id), ARRAY(SELECT ROW(id, id + 1) FROM t ORDER BY id)
SELECT array_to_json(array_agg(v))::text FROM (VALUES (1, 'Rex')) v (id, name)
SELECT id, u.* FROM t, unnest(ps) u
SELECT u.a, u.s, u.ordinality FROM t, unnest(ps) WITH ORDINALITY u (a)
SELECT unnest(ps), (unnest(ps)).s FROM t
SELECT (unnest(ps)).* FROM t
-- JSON
SELECT jsonb_populate_record(NULL::pair, '{"n": 1, "s": {"a":1}, "x": 0}'), json_populate_record((1, 'a')::pair, '{"s": {"a":1}}'), jsonb_populate_record((1, 'a')::pair, '{"n": null}'), jsonb_populate_record(p, NULL) FROM t
SELECT * FROM jsonb_populate_record(NULL::rich, '{"p": {"n": 1}, "ps": [{"s": "a\"b"}, null, "(3,c)"], "d": 1.239, "m": "ok", "at": "2024-01-01T10:00:00Z", "j": "s", "js": [1]}')
SELECT * FROM json_populate_recordset((7, 'x')::pair, '[{"n": 1}, {"s": "b, c"}]')
SELECT (jsonb_populate_record(NULL::t, to_jsonb(t))).ps FROM t
SELECT jsonb_populate_record(NULL::rich, '{"m": "bad"}')
SELECT jsonb_populate_record(NULL::rich, '{"v": "abcd"}')
SELECT jsonb_populate_record(NULL::pair, '[1]')
-- Row types of relations
CREATE VIEW pairs AS SELECT id, p, ROW(id, 'v')::pair AS q FROM t
SELECT * FROM pairs
SELECT '(1,"(2,a)",)'::pairs, (NULL::keyed).n, pg_typeof(k)::text FROM keyed k
CREATE TABLE log (was keyed)
INSERT INTO log SELECT k FROM keyed k
SELECT (was).p.n FROM log
DROP TABLE keyed
DROP TYPE pair
DROP TABLE log
ALTER TABLE keyed ADD COLUMN more int
-- Functions
CREATE FUNCTION swap(p pair) RETURNS pair LANGUAGE sql IMMUTABLE RETURN ROW(length((p).s), (p).n)::pair
CREATE FUNCTION label(k keyed) RETURNS text LANGUAGE sql AS 'SELECT to_jsonb(k)::text'
SELECT swap(p), swap((1, 'abc')), swap('(2,de)') FROM t
SELECT * FROM swap('(2,de)')
ALTER TABLE keyed ADD COLUMN last int DEFAULT 3
CREATE FUNCTION label(p pair) RETURNS text LANGUAGE sql RETURN (p).s
CREATE FUNCTION all_keyed() RETURNS SETOF keyed LANGUAGE plpgsql AS 'BEGIN RETURN QUERY SELECT * FROM keyed; END'
CREATE FUNCTION total(ps pair[]) RETURNS pair LANGUAGE plpgsql AS $$DECLARE p pair; r pair := (0, ''); BEGIN FOREACH p IN ARRAY coalesce(ps, '{}') LOOP r.n := r.n + coalesce(p.n, 0); END LOOP; ps[1].s := 'x'; r.s := ps::text; RETURN r; END$$
ALTER TABLE keyed DROP COLUMN more
SELECT label(k), label(k.p) FROM all_keyed() k
SELECT total(ps) FROM t
SELECT label(k) FROM keyed k
DROP TABLE keyed
DROP TABLE keyed CASCADE
-- Changes
CREATE TYPE spare AS (a int)
ALTER TYPE spare ADD ATTRIBUTE b text, ADD ATTRIBUTE c int
ALTER TYPE spare RENAME ATTRIBUTE b TO name
ALTER TYPE spare DROP ATTRIBUTE a, ALTER ATTRIBUTE c TYPE date
ALTER TYPE spare ADD ATTRIBUTE self spare
ALTER TYPE spare ADD VALUE 'x'
ALTER TYPE spare RENAME TO other
COMMENT ON TYPE other IS 'unused'
SELECT to_jsonb('(x,2024-01-01)'::other), obj_description('other'::regtype, 'pg_type')
CREATE FUNCTION takes(o other) RETURNS text LANGUAGE sql RETURN (o).name
DROP TYPE other
DROP DOMAIN other
DROP TYPE other CASCADE
SELECT NULL::other
