-- Stored expressions have the labels compiled in, so they follow the type or prevent its change.
CREATE TYPE a AS ENUM ('y', 'x')
CREATE TABLE t (s text CONSTRAINT label CHECK (s::a IS NOT NULL))
ALTER TYPE a ADD VALUE 'z' #refused
ALTER TYPE a RENAME VALUE 'y' TO 'v'
INSERT INTO t VALUES ('v')
INSERT INTO t VALUES ('y')
DROP TYPE a
ALTER TABLE t DROP CONSTRAINT label
ALTER TYPE a ADD VALUE 'z'
CREATE FUNCTION is_x(s text) RETURNS boolean LANGUAGE sql RETURN s::a = 'x'
ALTER TYPE a RENAME VALUE 'x' TO 'w' #refused
DROP TYPE a
DROP FUNCTION is_x
CREATE VIEW v AS SELECT 'x'::a::text AS s
ALTER TYPE a RENAME VALUE 'x' TO 'w'
SELECT * FROM v
DROP VIEW v
CREATE FUNCTION same(l a[]) RETURNS a[] LANGUAGE sql RETURN l
DROP TYPE a
DROP FUNCTION same
ALTER TYPE a RENAME VALUE 'w' TO 'x'
DROP TYPE a
