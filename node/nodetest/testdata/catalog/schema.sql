CREATE SCHEMA other
CREATE TYPE mood AS ENUM ('glad', 'sad')
CREATE TYPE other."Odd Mood" AS ENUM ('odd')
CREATE TABLE parent (id serial PRIMARY KEY, a int NOT NULL, b varchar(9) DEFAULT 'x "y" \', UNIQUE (b, a))
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent, a int, b varchar(9), m mood, price numeric(8,2), at timestamptz(3), CONSTRAINT positive CHECK (a > 0), FOREIGN KEY (a, b) REFERENCES parent (a, b))
CREATE INDEX child_a ON child (b DESC, a)
CREATE TABLE other."Odd Table" (x int)
CREATE MATERIALIZED VIEW counts AS SELECT a, count(*) FROM parent GROUP BY a
CREATE FUNCTION twice(n int) RETURNS int RETURN n * 2
CREATE FUNCTION other.mixed(text, timestamptz, bigint[]) RETURNS bool RETURN true
CREATE FUNCTION nothing() RETURNS int RETURN 0
CREATE SEQUENCE used
CREATE SEQUENCE unused
SELECT setval('used', 41)
COMMENT ON COLUMN parent.a IS 'one, (two)'
