CREATE TYPE mood AS ENUM ('sad', 'ok')
CREATE TYPE size AS ENUM ('ok', 'big')
CREATE TABLE t (m mood, s size, a mood[], x text)
INSERT INTO t VALUES ('sad', 'ok', '{ok,sad}', 'x')
CREATE FUNCTION of_text(p text) RETURNS text LANGUAGE sql AS 'SELECT p'
CREATE FUNCTION of_mood(p mood) RETURNS text LANGUAGE sql AS 'SELECT p::text'
SELECT upper(m) FROM t
SELECT m LIKE 's%' FROM t
SELECT m || m FROM t
SELECT string_agg(m, ',') FROM t
SELECT regexp_split_to_table(m, 'a') FROM t
SELECT of_text(m) FROM t
SELECT of_mood(s) FROM t
UPDATE t SET x = md5(m)
SELECT m FROM t UNION SELECT s FROM t
SELECT coalesce(m, s) FROM t
SELECT upper(m::text), m || 'x', x || m, concat(m, s), format('%s', m), quote_literal(m), quote_nullable(m), of_mood(m), m IS NULL, num_nulls(m) FROM t
SELECT to_json(m), to_jsonb(a), jsonb_build_object(m, s), json_build_object(m, s), array_to_string(a, ','), cardinality(a), array_length(a, 1), array_dims(a), a[1], a || m, array_fill(m, '{2}'), unnest(a) FROM t
SELECT min(m), array_agg(m), jsonb_object_agg(m, s), count(DISTINCT m), string_agg(m::text, ',') FROM t
