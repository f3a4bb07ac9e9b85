CREATE SCHEMA shadow
SET search_path = shadow
CREATE TYPE text AS ENUM ('b', 'a')
CREATE TYPE int4 AS ENUM ('2', '1')
CREATE TYPE bool AS ENUM ('t', 'f')
CREATE TYPE timestamptz AS ENUM ('x')
CREATE TYPE "char" AS ENUM ('bb', 'aa')
CREATE TYPE string AS ENUM ('b', 'a')
CREATE TYPE "real" AS ENUM ('b', 'a')
SELECT 'a'::text < 'b'::text, 'a'::shadow.text < 'b'::shadow.text, '{a}'::text[] < '{b}'::text[]
SELECT '1'::integer < '2'::integer, 'f'::boolean < 't'::boolean, '2020-01-01'::timestamptz
SELECT 'aa'::shadow."char" < 'bb', 'a'::string < 'b', 'a'::"real" < 'b'
CREATE TABLE t (id int PRIMARY KEY, v text, e shadow.text)
INSERT INTO t VALUES (3, 'c', 'a') RETURNING v > 'b', e > 'b'
DROP TABLE t
RESET search_path
DROP SCHEMA shadow CASCADE
