CREATE FUNCTION f(text) RETURNS int LANGUAGE sql RETURN 1
DROP FUNCTION IF EXISTS f(inet), f(mood), f(varchar)
ALTER FUNCTION f(json) RENAME TO g
CREATE OR REPLACE FUNCTION f(json) RETURNS int LANGUAGE sql RETURN 2 #refused
SELECT f('1'::text)
CREATE FUNCTION h(varchar(3), char(2), mood, json, mood[]) RETURNS int LANGUAGE sql RETURN 1
CREATE OR REPLACE FUNCTION h(varchar, bpchar, mood, json, mood[]) RETURNS int LANGUAGE sql RETURN 2
DROP FUNCTION h(character varying, character, mood, json, mood[])
