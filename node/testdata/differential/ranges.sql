-- Input, canonical forms and errors.
SELECT '[1,10]'::int4range, '(1,2)'::int4range, ' EMPTY '::int8range, '( 1 , 5 ]'::int8range, '[,]'::int4range, '["1",\5)'::int4range, int4range('[1,3]')
SELECT '[1.50,2.0]'::numrange, '(1,1]'::numrange, '[1,1.0]'::numrange, '(2024-02-28,2024-02-29]'::daterange, '[-infinity,infinity]'::daterange, '[0044-03-15 BC,10000-01-01]'::daterange
SELECT '[2024-01-01 10:00:00.120,infinity)'::tsrange, '("2024-01-01 10:00+05:30",)'::tstzrange, '[0001-01-01 BC,2024-01-01 24:00:00]'::tsrange
SELECT '{}'::int4multirange, ' { [5,7) , empty, [1,3],(3,5) } '::int4multirange, '{[1.0,2),[2,3.00],(3,4),(4,5)}'::nummultirange, '{(,1),(1,)}'::int8multirange
SELECT '[2,1)'::int4range
SELECT '[1,2147483647]'::int4range
SELECT '(2147483647,2147483647]'::int4range
SELECT int8range(1, 9223372036854775807, '[]')
SELECT '[2024-01-01,5874897-12-31]'::daterange
SELECT '[2023-02-29,)'::daterange
SELECT '["2024-01-01 25:00:00",)'::tsrange
SELECT '[a,2)'::int4range
SELECT '["",2)'::int4range
SELECT '[1,2'::int4range
SELECT '[1,2,3)'::int4range
SELECT '[1,2) x'::int4range
SELECT '1,2'::int4range
SELECT ''::int4range
SELECT 'emptyx'::int4range
SELECT '[1,2\'::int4range
SELECT '{[1,2),}'::int4multirange
SELECT '{[1,2) [3,4)}'::int4multirange
SELECT '[1,2)'::int4multirange
SELECT '{[1,2)} x'::int4multirange
SELECT int4range(1, 2, 'x')
SELECT int4range(1, 2, NULL)
SELECT int4range(2, 1)
SELECT int4range(1::bigint, 2)
SELECT int4range(NULL, NULL), int8range(1, 5, '()'), numrange(1, 2.50, '(]'), daterange('2024-01-01', NULL, '[]'), tstzrange(date '2024-01-01', timestamp '2024-01-02')
SELECT int4multirange(), int4multirange(NULL::int4range), int4multirange(int4range(1, 2), '[2,4)', '[7,8)'), multirange(numrange(1, 2)), int4multirange(VARIADIC ARRAY[int4range(5, 6), int4range(1, 2)])
SELECT int4multirange(int4range(1, 2), NULL)
-- Types and casts.
SELECT int4range(1, 3)::int4multirange, ARRAY[int4range(1, 3)]::int4multirange[], '[1,3]'::text::int4range, int4range(1, 3)::varchar(3), pg_typeof(datemultirange())::text, 'a' || int4range(1, 2)
SELECT int4range(1, 3)::int8range
SELECT int4multirange()::int4range
SELECT int8range(1, 10) @> 3
SELECT int4range(1, 10) @> '3'
SELECT int4range(1, 3) && int8range(1, 3)
SELECT int4range(1, 3) + int4multirange()
SELECT coalesce(int4range(1, 3), int8range(1, 3))
SELECT max(int4range(1, 3))
SELECT lower('Ab'), upper(NULL), lower(NULL::int4range)
SELECT ARRAY[int4range(1, 3), NULL, 'empty'], '{"[1,2]",empty}'::int4range[], ROW(int4range(1, 3), tsrange('2024-01-01', NULL))::text, ARRAY[numrange(1.0, 2)] @> ARRAY[numrange(1, 2.00)], int4range(1, 3) = ANY ('{"[1,2]"}'), 2 <@ ANY (ARRAY[int4range(1, 3)])
CREATE TYPE floatrange AS RANGE (subtype = float8) #refused
-- Every operator on every pair of shapes.
CREATE TABLE n (id serial PRIMARY KEY, r numrange)
INSERT INTO n (r) SELECT numrange(l, u, f) FROM unnest('{NULL,1,2,3}'::numeric[]) l, unnest('{1,2,3,NULL}'::numeric[]) u, unnest('{"[)","(]","[]","()"}'::text[]) f WHERE (l <= u) IS NOT FALSE ORDER BY l, u, f
CREATE TABLE shapes (r numrange PRIMARY KEY)
INSERT INTO shapes SELECT DISTINCT r FROM n
CREATE TABLE multi (m nummultirange PRIMARY KEY)
INSERT INTO multi SELECT DISTINCT nummultirange(a.r, b.r) FROM n a JOIN n b ON (a.id * 7 + b.id) % 59 = 0
INSERT INTO multi VALUES ('{}'), ('{(,1),(1,2),(2,3),(3,)}') ON CONFLICT DO NOTHING
SELECT r, lower(r), upper(r), isempty(r), lower_inc(r), upper_inc(r), lower_inf(r), upper_inf(r), r @> 2.0, 1.5 <@ r FROM shapes ORDER BY r #ordered
SELECT m, lower(m), upper(m), isempty(m), lower_inc(m), upper_inc(m), lower_inf(m), upper_inf(m), m @> 2.0, 1.5 <@ m, range_merge(m) FROM multi ORDER BY m DESC #ordered
SELECT a.r, b.r, a.r @> b.r, a.r <@ b.r, a.r && b.r, a.r << b.r, a.r >> b.r, a.r &< b.r, a.r &> b.r, a.r -|- b.r, a.r < b.r, a.r * b.r, range_merge(a.r, b.r) FROM shapes a, shapes b
SELECT a.r, b.r, CASE WHEN a.r && b.r OR a.r -|- b.r OR isempty(a.r) THEN a.r + b.r END, CASE WHEN a.r &< b.r OR a.r &> b.r OR isempty(b.r) THEN a.r - b.r END FROM shapes a, shapes b
SELECT a.m, b.m, a.m @> b.m, a.m <@ b.m, a.m && b.m, a.m << b.m, a.m >> b.m, a.m &< b.m, a.m &> b.m, a.m -|- b.m, a.m < b.m, a.m + b.m, a.m * b.m, a.m - b.m FROM multi a, multi b
SELECT r, m, r @> m, r <@ m, r && m, r << m, r >> m, r &< m, r &> m, r -|- m, m @> r, m <@ r, m && r, m << r, m >> r, m &< r, m &> r, m -|- r FROM shapes, multi
SELECT m, u.* FROM multi, unnest(m) WITH ORDINALITY u
SELECT int4range(1, 3) + int4range(4, 5)
SELECT int4range(1, 9) - int4range(4, 5)
SELECT int4range(1, 3) -|- int4range(3, 5), int4range(1, 3) -|- int4range(4, 5), daterange(NULL, '2024-01-01', '[]') -|- daterange('2024-01-02', NULL), numrange(1.0, 2.0) + numrange(1.00, 2.00), numrange(1.0, 2.0) * numrange(1.00, 2.00)
-- Keys, indexes and equal values.
INSERT INTO shapes VALUES ('[1.0,2.00)')
SELECT * FROM shapes WHERE r = '[1.0,2.00)'
SELECT * FROM shapes WHERE r > '[2,3)' AND r <= '(2,3]' ORDER BY r #ordered
CREATE INDEX ON n (r DESC)
SELECT id FROM n WHERE r < '[1.0,2)' ORDER BY r DESC, id LIMIT 7 #ordered
INSERT INTO n (r) VALUES ('[1.0,2.00)'), (NULL)
SELECT count(*), count(DISTINCT r) FROM n
SELECT min(id), count(*) FROM n GROUP BY r
SELECT a.id, b.id FROM n a JOIN n b ON a.r IS NOT DISTINCT FROM b.r WHERE a.id > 50
-- Views under retractions.
CREATE TABLE tariff (id int PRIMARY KEY, plan int, during daterange, price numeric)
CREATE TABLE reading (id int PRIMARY KEY, plan int, at date, kwh int)
CREATE MATERIALIZED VIEW bill AS SELECT r.plan, sum(kwh * price) AS amount FROM reading r JOIN tariff t ON t.plan = r.plan AND r.at <@ t.during GROUP BY r.plan
CREATE MATERIALIZED VIEW unpriced AS SELECT id FROM reading r WHERE NOT EXISTS (SELECT FROM tariff t WHERE r.at >= lower(during) AND r.at < upper(during))
CREATE MATERIALIZED VIEW clashes AS SELECT a.id, b.id AS other, a.during * b.during AS common FROM tariff a LEFT JOIN tariff b ON a.during && b.during AND a.id < b.id
CREATE MATERIALIZED VIEW covered AS SELECT plan, range_agg(during) AS some_of, range_intersect_agg(during) AS all_of, range_agg(multirange(during)) FILTER (WHERE price > 1) AS dear FROM tariff GROUP BY plan
CREATE MATERIALIZED VIEW periods AS SELECT plan, unnest(some_of) AS period FROM covered
INSERT INTO tariff VALUES (1, 1, '[2024-01-01,2024-02-01)', 1), (2, 1, '[2024-02-01,)', 2), (3, 2, '(,2024-01-15]', 3), (4, 2, '[2024-01-10,2024-01-20)', 4), (5, 3, NULL, 5), (6, 3, 'empty', 6)
INSERT INTO reading SELECT i, i % 3 + 1, date '2023-12-25' + i, i FROM generate_series(1, 60) i
UPDATE tariff SET during = '[2024-02-05,infinity]' WHERE id = 2
DELETE FROM tariff WHERE during @> date '2024-01-19' AND plan = 2
UPDATE reading SET at = NULL WHERE id % 7 = 0
SELECT id, range_agg(during) OVER (ORDER BY id ROWS 1 PRECEDING), range_intersect_agg(during) OVER (ORDER BY id) FROM tariff
SELECT range_agg(during), range_intersect_agg(DISTINCT during) FROM tariff WHERE false
UPDATE reading r SET kwh = 0 FROM tariff t WHERE t.id = 1 AND t.during @> r.at
-- Definitions and routines.
CREATE DOMAIN period AS tstzrange CHECK (NOT isempty(VALUE))
CREATE TYPE slot AS (room int, during tsrange)
CREATE TABLE booking (id int PRIMARY KEY, during period DEFAULT '[2024-01-01 00:00Z,)', s slot, seats int4range[] DEFAULT ARRAY[int4range(1, 3)], span int4range GENERATED ALWAYS AS (int4range(id, id + 2)) STORED, free int4multirange DEFAULT int4multirange() CHECK (free << int4range(100, NULL) OR free -|- '{[0,1)}' OR isempty(free)))
INSERT INTO booking (id, s) VALUES (1, ROW(1, '[2024-01-01,2024-01-02)'))
INSERT INTO booking (id, during) VALUES (2, 'empty')
INSERT INTO booking (id, free) VALUES (2, '{[5,200)}')
CREATE INDEX ON booking (lower(during))
ALTER TABLE booking ADD extra numrange DEFAULT '[1.50,2)'
ALTER TABLE booking ALTER extra DROP DEFAULT, ALTER extra TYPE nummultirange USING multirange(extra)
CREATE FUNCTION days(r daterange) RETURNS int LANGUAGE sql IMMUTABLE RETURN upper(r) - lower(r)
CREATE FUNCTION joined(rs int4range[]) RETURNS int4multirange LANGUAGE plpgsql AS $$DECLARE m int4multirange := '{}'; r int4range; BEGIN FOREACH r IN ARRAY rs LOOP m := m + multirange(r); END LOOP; RETURN m; END$$
SELECT days('[2024-01-01,2024-01-31]'), joined('{"[1,3)","[3,5)","[9,)"}')
SELECT t.oid::int, typname::text, typtype::text, typcategory::text, typarray::int, typinput::text, rngsubtype::int, rngmultitypid::int, rngcanonical::text, rngsubdiff::text FROM pg_type t LEFT JOIN pg_range ON rngtypid = t.oid WHERE typname ~ 'range$' AND typname !~ '^any'
SELECT 'tstzmultirange'::regtype::int, format_type(3905, -1)
-- Settings.
SET TimeZone = 'Europe/Berlin'
SET DateStyle = 'German'
INSERT INTO booking (id, during, s) VALUES (3, '[01.07.2024 12:00,02.07.2024)', '(2,"[01.07.2024,)")')
SELECT during, during::text, multirange(during), ARRAY[during::tstzrange], s, to_json(during), to_jsonb(s), to_jsonb(ARRAY[during::tstzrange]), json_build_object('a', during, 'b', lower(during)), concat(during) FROM booking
SELECT json_agg(during ORDER BY id), jsonb_agg(during ORDER BY id), jsonb_object_agg(id, during) FROM booking
SELECT ('[' || d || ',)')::daterange, ('{[' || d || ',)}')::tstzmultirange FROM (VALUES ('03.04.2024')) v (d)
SELECT * FROM jsonb_to_record('{"r": "[03.04.2024,)"}') AS x (r tstzrange)
RESET TimeZone
RESET DateStyle
TABLE booking
