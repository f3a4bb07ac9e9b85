CREATE TABLE t (n int PRIMARY KEY, c char(5), d char(3), x text, v varchar(9))
INSERT INTO t VALUES (1, 'ab', 'ab', 'ab ', 'ab '), (2, NULL, 'e', 'y ', 'y'), (3, 'q', NULL, NULL, NULL)
CREATE FUNCTION same(p char(9)) RETURNS char(2) LANGUAGE sql IMMUTABLE AS 'SELECT p'
CREATE FUNCTION facts(p bpchar) RETURNS text LANGUAGE sql STRICT AS $$SELECT concat(p, '|', p || '|', p = 'ab', length(p), octet_length(p))$$
CREATE FUNCTION matches(p varchar, q char) RETURNS boolean LANGUAGE sql AS 'SELECT p = q'
CREATE FUNCTION spaced() RETURNS varchar LANGUAGE sql AS $$SELECT 'ab '$$
CREATE FUNCTION found(p char) RETURNS TABLE (k char(5), l bpchar) LANGUAGE sql STABLE AS 'SELECT c, p FROM t WHERE c = p'
CREATE FUNCTION everything() RETURNS SETOF t LANGUAGE sql STABLE AS 'SELECT * FROM t'
SELECT same(c), same(x), same('z '), same(x) = 'ab', same(c) || '|', facts(c), facts(x), facts('ab  ') FROM t
SELECT matches(v, c), matches('ab ', 'ab'), c = spaced() FROM t
SELECT facts(k) FROM (SELECT coalesce(c, d) AS k FROM t) s
SELECT * FROM found('ab ')
SELECT k, l FROM t, found(x)
SELECT c, d, c = v, c = 'ab ' FROM everything()
SELECT 'a '::bpchar, 'a '::bpchar = 'a', 'a '::bpchar || '|', x::bpchar, c::bpchar, x::bpchar = 'ab', '{"a ",b}'::bpchar[] FROM t
UPDATE t SET x = facts(c)
SELECT pg_get_function_arguments(oid), pg_get_function_result(oid) FROM pg_proc WHERE proname IN ('same', 'matches', 'spaced', 'found')
DROP FUNCTION same(char)
CREATE FUNCTION letters(s text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE v char[]; w char(3)[] = '{a}'; BEGIN v = regexp_split_to_array(s, ''); RETURN concat(ascii(v[1]), v[2], '|', v[2] || '|', v, w, w[1] = 'a '); END $$
SELECT letters('a b'), letters('xyz')
CREATE FUNCTION token(prefix text) RETURNS text LANGUAGE sql AS $$ SELECT prefix || gen_random_uuid()::text $$
SELECT provolatile FROM pg_proc WHERE proname = 'token'
