CREATE TABLE t (id int PRIMARY KEY, s text[], j json[], b jsonb[], c char(3)[])
INSERT INTO t VALUES (1, '[0:2]={1.0,NULL,"{\"a\": 1.10}"}', '{{2.50},{"[ 1.0 ]"}}', NULL, '{a,NULL}')
SELECT s::jsonb[], j::jsonb[], c::bytea[] FROM t #read
UPDATE t SET b = j
CREATE MATERIALIZED VIEW m AS SELECT id, s::jsonb[] FROM t
