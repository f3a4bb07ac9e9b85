CREATE TABLE t (a mood[], b mood[], v varchar, k char(2), m mood)
INSERT INTO t VALUES ('{sad}', '{happy}', 'a', 'a', 'ok')
CREATE FUNCTION less(x mood[], y mood[]) RETURNS bool LANGUAGE sql IMMUTABLE RETURN x < y
CREATE FUNCTION low(x mood[]) RETURNS bool LANGUAGE sql IMMUTABLE RETURN x[1] < 'ok'
CREATE FUNCTION same(x mood[]) RETURNS mood[] LANGUAGE sql IMMUTABLE RETURN x
SELECT less(a, b), low(a), low(b), same(a) < same(b), less('{sad}', '{ok}') FROM t
SELECT pg_typeof(v), pg_typeof(k), pg_typeof(m) FROM t
CREATE TABLE qualified (ms p.mood[] DEFAULT '{ok}'::p.mood[])
