CREATE TYPE colour AS ENUM ('red', 'ok')
CREATE TABLE t (id int PRIMARY KEY, s text, vs varchar(2)[], ms mood[], cs colour[], ts time(0)[], ips inet[])
INSERT INTO t VALUES (1, '{bad}', '{a}', '{ok,sad}', '{red}', NULL, '{10.0.0.1}')
-- An assignment must not truncate, and must apply the modifier to elements of another type.
UPDATE t SET vs = ARRAY['abcd']
UPDATE t SET vs = array_append(vs, 'abcd')
UPDATE t SET vs[1:1] = ARRAY['abcd']
UPDATE t SET vs = ARRAY[id * 12345]
UPDATE t SET vs = ARRAY['ab  ', NULL, '"\', 'NU', '']
UPDATE t SET vs = '[0:1][1:1]={{a},{" "}}'::text[]
SELECT (SELECT ARRAY[id * 12345])::varchar(2)[], (SELECT ARRAY[s])::varchar(2)[] FROM t
UPDATE t SET ts = (SELECT ARRAY[timestamp '2020-01-01 10:00:00.6'])
UPDATE t SET ips = (SELECT ARRAY[id]) #refused
CREATE TABLE u (s text[])
INSERT INTO u VALUES ('{abcd}')
ALTER TABLE u ALTER s TYPE varchar(2)[]
-- An array of enums holds only labels.
UPDATE t SET ms = array_append(ms, 'bad')
UPDATE t SET ms = array_replace(ms, 'ok', 'bad')
UPDATE t SET ms = ms || '{bad}'
UPDATE t SET ms = array_prepend(s, ms) #refused
UPDATE t SET ms = ms || cs #refused
UPDATE t SET ms = cs
UPDATE t SET ms = s::mood[]
UPDATE t SET ms = (SELECT ARRAY[id]) #refused
UPDATE t SET ms = array_append(ms, 'happy') || '{sad}'
SELECT array_position(ms, 'bad') FROM t
SELECT array_position(ms, 'sad', 3), ms @> '{happy}', array_remove(ms, 'sad') FROM t
-- Literals are normalised before they are compared with elements.
SELECT '10.0.0.1/32' = ANY (ips), ips = '{10.0.0.1/32}', ips @> '{10.0.0.1/32}', array_position(ips, '10.0.0.1/32') FROM t
