CREATE SEQUENCE s
CREATE FUNCTION next_id() RETURNS bigint LANGUAGE sql RETURN nextval('s')
CREATE FUNCTION last_id() RETURNS bigint LANGUAGE sql RETURN currval('s')
CREATE TABLE t (id bigint PRIMARY KEY)
INSERT INTO t VALUES (next_id())
INSERT INTO t VALUES (-last_id()) RETURNING id
SELECT next_id()
SELECT last_id()
CREATE MATERIALIZED VIEW v AS SELECT id, next_id() FROM t #refused
