CREATE FUNCTION n(a int, b text) RETURNS int LANGUAGE sql RETURN 1
CREATE FUNCTION n(x int, y int) RETURNS int LANGUAGE sql RETURN 2
SELECT n(x => 1, y => '2'), n(b => '2', a => 1), n(1, y => '2')
CREATE FUNCTION m(a int, b numeric) RETURNS numeric LANGUAGE sql RETURN a
CREATE FUNCTION m(b numeric, a numeric) RETURNS numeric LANGUAGE sql RETURN a
SELECT m(a => 1.5, b => 2) #refused
CREATE FUNCTION k(json, int) RETURNS int LANGUAGE sql RETURN 1
CREATE FUNCTION k(text, bigint) RETURNS int LANGUAGE sql RETURN 2
SELECT k('1'::text, 1), k('1'::json, 1)
CREATE SCHEMA near
CREATE SCHEMA far
CREATE FUNCTION near.unnest(int[]) RETURNS int LANGUAGE sql RETURN 1
SELECT near.unnest(ARRAY[5, 6]), * FROM near.unnest(ARRAY[5, 6])
CREATE FUNCTION near.make_date(day text, month text, year text) RETURNS text LANGUAGE sql RETURN $1
SELECT near.make_date(year => 'y', month => 'm', day => 'd')
CREATE FUNCTION near.f(json) RETURNS int LANGUAGE sql RETURN 1
CREATE FUNCTION far.f(text) RETURNS int LANGUAGE sql RETURN 2
CREATE FUNCTION far.g(bigint) RETURNS int LANGUAGE sql RETURN 2
CREATE FUNCTION near.g(bigint) RETURNS int LANGUAGE sql RETURN 1
SET search_path = near, far
SELECT f('1'), f('1'::text), f('1'::varchar), f('1'::json), g(1)
RESET search_path
DROP SCHEMA near CASCADE
DROP SCHEMA far CASCADE
