CREATE TABLE t (n int, a text DEFAULT 'a', b varchar(3) DEFAULT 'b', c numeric(4, 1) DEFAULT 1.5, d timestamp(0) DEFAULT '2020-01-01', e int DEFAULT 1, f varchar(3) DEFAULT 'f', g text[] DEFAULT '{g}')
ALTER TABLE t ALTER a TYPE varchar, ALTER b TYPE text, ALTER c TYPE numeric, ALTER d TYPE timestamp, ALTER e TYPE bigint, ALTER f TYPE varchar(9), ALTER g TYPE varchar[]
INSERT INTO t (n) VALUES (1), ((SELECT 2))
INSERT INTO t (n) VALUES (3), (length(now()::text) * 0), ((SELECT 4))
INSERT INTO t (n, a) VALUES (5, 'x'), (6, DEFAULT), (length(now()::text) * 0, DEFAULT)
