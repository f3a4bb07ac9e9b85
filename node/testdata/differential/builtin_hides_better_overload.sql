CREATE FUNCTION one() RETURNS int LANGUAGE sql RETURN 1
CREATE VIEW v AS SELECT one(), sqrt(4)
CREATE TABLE t (id int PRIMARY KEY, root float8 DEFAULT sqrt(4) + one())
CREATE FUNCTION root() RETURNS float8 LANGUAGE sql RETURN sqrt(4) + one()
CREATE FUNCTION sqrt(int) RETURNS int LANGUAGE sql RETURN 99
SELECT sqrt(4) #refused
SELECT pg_catalog.sqrt(4), sqrt(4.0), sqrt(4::bigint), sqrt('4')
CREATE OR REPLACE FUNCTION one() RETURNS int LANGUAGE sql RETURN 2
SELECT *, root() FROM v
INSERT INTO t VALUES (1) RETURNING root
CREATE FUNCTION round(x float8, digits int) RETURNS numeric LANGUAGE sql RETURN 99
SELECT round(1, 1) #refused
SELECT round(1.25, 1), round(1.25::float8, 1), round(x => 1.25, digits => 1)
CREATE FUNCTION age(date) RETURNS int LANGUAGE sql RETURN 99
SELECT age(date '2020-01-01') #refused
CREATE FUNCTION to_json(int) RETURNS int LANGUAGE sql RETURN 99
SELECT to_json(1) #refused
CREATE FUNCTION json_typeof(text) RETURNS int LANGUAGE sql RETURN 99
SELECT json_typeof('1'::json), json_typeof('1'::text), to_json(true)
CREATE FUNCTION generate_series(date, date, interval) RETURNS int LANGUAGE sql RETURN 99
SELECT generate_series(date '2020-01-01', date '2020-01-02', '1 day') #refused
CREATE FUNCTION json_agg(int) RETURNS int LANGUAGE sql RETURN 99 #refused
CREATE FUNCTION uuid_generate_v4() RETURNS int LANGUAGE sql RETURN 99
SELECT uuid_generate_v4()
