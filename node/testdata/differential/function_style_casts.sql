CREATE TABLE t (id int PRIMARY KEY, at timestamptz, note text, day date DEFAULT date('2026-03-01'))
INSERT INTO t (id, at, note) VALUES (int4('1'), timestamptz('2026-03-01 23:30+00'), text(1.50))
SET TIME ZONE 'Asia/Kolkata' #read
SELECT date(at), text(id), float8(note), int8(2.5), int2(id), bool(id), float4(id) FROM t #read
SELECT "numeric"(note), "varchar"(id), "timestamp"(at), "time"(at), "interval"('1 day') FROM t #read
SELECT text(true), text(inet('10.0.0.1')), jsonb('{"a": 1}'), bytea('ab'), pg_catalog.date(at) FROM t #read
UPDATE t SET day = date(at), note = text(day) WHERE date(at) > date('2026-01-01')
SELECT date(at), count(*) FROM t GROUP BY date(at) #read
SELECT date(id) FROM t #read
SELECT int4('x') #read
SELECT date(at, at) FROM t #read
CREATE FUNCTION date(n int) RETURNS int LANGUAGE sql IMMUTABLE RETURN n + 1
SELECT date(id) FROM t #read
SELECT current_timestamp(0) = now()::timestamptz(0), localtimestamp(2) = localtimestamp::timestamp(2) #read
SELECT localtime(0) = localtime::time(0), extract(microseconds FROM current_time(0)::time) % 1000000 = 0 #read
SELECT clock_timestamp() >= now(), statement_timestamp() >= transaction_timestamp() #read
CREATE TABLE log (at timestamptz DEFAULT clock_timestamp(), whole timestamptz DEFAULT current_timestamp(0))
WITH new AS (INSERT INTO log DEFAULT VALUES RETURNING *) SELECT at >= now(), whole = date_trunc('second', whole) FROM new #read
DROP TABLE log
