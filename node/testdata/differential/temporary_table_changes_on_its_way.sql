CREATE TYPE m AS ENUM ('z', 'a')
CREATE TABLE t (k int PRIMARY KEY, v text)
CREATE TEMP TABLE sent (e m, es m[])
INSERT INTO sent VALUES ('z', '{z}'), ('a', '{a}')
INSERT INTO t SELECT 1, max(e)::text FROM sent
INSERT INTO t SELECT 2, es::text FROM sent ORDER BY sent.es LIMIT 1
CREATE SEQUENCE q
INSERT INTO sent SELECT 'a' WHERE setval('q', 500) > 0 #refused
CREATE TEMP SEQUENCE q START 7
INSERT INTO t VALUES (3, nextval('q')) #refused
DISCARD TEMP
