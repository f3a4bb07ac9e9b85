CREATE TABLE t (id int PRIMARY KEY, ip inet)
INSERT INTO t VALUES (1, '10.0.0.10'), (2, '10.0.0.9'), (3, '9.0.0.1'), (4, '10.0.0.11')
CREATE TABLE u (k serial PRIMARY KEY, id int)
INSERT INTO u (id) SELECT id FROM t ORDER BY random() - 2 * id
INSERT INTO u (id) SELECT id FROM t ORDER BY ip, random() LIMIT 3
INSERT INTO u (id) SELECT id FROM (SELECT id FROM t ORDER BY random() - 2 * id) s
CREATE SEQUENCE s
CREATE TABLE v AS SELECT nextval('s') AS n, id FROM t ORDER BY random() - 2 * id LIMIT 2
CREATE TABLE w AS SELECT nextval('s') AS n, id FROM t ORDER BY nextval('s') DESC
