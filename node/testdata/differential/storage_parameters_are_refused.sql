CREATE TABLE t (id int PRIMARY KEY WITH (fillfactor = 80), v text) USING heap WITH (fillfactor = 70, autovacuum_enabled = off, toast.autovacuum_vacuum_scale_factor = 0.1, oids = false) TABLESPACE pg_default
CREATE TABLE u (id int) WITH (fillfactor = 5)
CREATE TABLE u (id int) WITH (fillfactor = 'full')
CREATE TABLE u (id int) WITH (autovacuum_enabled = 7)
CREATE TABLE u (id int) WITH (filfactor = 50)
CREATE TABLE u (id int) WITH (other.fillfactor = 50)
CREATE TABLE u WITH (fillfactor = 50) AS SELECT 1 AS id
CREATE TABLE w WITH (filfactor = 50) AS SELECT 1 AS id
CREATE INDEX i ON t (v) WITH (fillfactor = 90, deduplicate_items = off)
CREATE INDEX e ON t (lower(v))
CREATE INDEX ON t (v) WITH (autovacuum_enabled)
CREATE VIEW plain AS SELECT id FROM t
ALTER TABLE t SET (fillfactor = 60, parallel_workers = 2), ADD n int
ALTER TABLE t RESET (fillfactor)
ALTER TABLE t SET (fillfactor = 101)
ALTER TABLE t SET (filfactor = 60) #refused
ALTER TABLE missing SET (fillfactor = 60)
ALTER TABLE IF EXISTS missing SET (fillfactor = 60)
ALTER TABLE t ALTER v SET STATISTICS 500, ALTER v SET STORAGE EXTERNAL, ALTER v SET (n_distinct = -1)
ALTER TABLE t ALTER missing SET STATISTICS 500
ALTER TABLE t ALTER v SET (distinct_values = 1)
ALTER TABLE t SET WITHOUT OIDS, SET TABLESPACE pg_default, CLUSTER ON i
ALTER INDEX i SET (fillfactor = 50)
ALTER INDEX t_pkey SET (fillfactor = 50)
ALTER INDEX i SET (filfactor = 50)
ALTER INDEX e ALTER 1 SET STATISTICS 100
INSERT INTO t VALUES (1, 'a', 1)
VACUUM t
VACUUM FULL FREEZE ANALYZE t (v), u
VACUUM (ANALYZE, SKIP_LOCKED true, PARALLEL 0) p.t
VACUUM (QUICKLY) t
ANALYZE t, missing
VACUUM missing #refused
VACUUM pg_catalog.pg_class
ANALYZE t (missing)
ANALYZE plain
ANALYZE (SKIP_LOCKED) t
REINDEX TABLE t
REINDEX INDEX CONCURRENTLY i
REINDEX INDEX t_pkey
REINDEX INDEX t
REINDEX INDEX missing
REINDEX TABLE plain
REINDEX SCHEMA p
REINDEX SCHEMA missing #refused
CLUSTER t USING i
CLUSTER t USING missing
CHECKPOINT
BEGIN
ANALYZE t
VACUUM t
ROLLBACK
