-- A renamed label is renamed in rows, defaults, constraints, indexes and views.
CREATE TYPE tier AS ENUM ('free', 'paid', 'gold')
CREATE TABLE t (id int PRIMARY KEY, p tier DEFAULT 'paid', former tier[], CHECK (p <> 'paid' OR id < 10))
CREATE UNIQUE INDEX one ON t ((id / 2)) WHERE p IN ('paid', 'gold')
CREATE VIEW v AS SELECT id, p FROM t WHERE p >= 'paid' AND p = ANY ('{paid,free}')
INSERT INTO t VALUES (2, 'paid', '{free,paid}'), (4, 'free', NULL)
ALTER TYPE tier RENAME VALUE 'paid' TO 'pro'
INSERT INTO t (id) VALUES (3)
INSERT INTO t (id) VALUES (6)
INSERT INTO t (id) VALUES (10)
INSERT INTO t VALUES (8, 'paid')
ALTER TYPE tier RENAME TO plan
SELECT id, p::text, former::text, pg_typeof(p)::text FROM t ORDER BY p, id
SELECT id, p::text FROM v ORDER BY id
