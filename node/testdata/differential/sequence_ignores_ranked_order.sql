CREATE TABLE t (id int PRIMARY KEY, ip inet, a int[], m mood, ms mood[])
INSERT INTO t VALUES (1, '10.0.0.10', '{3}', 'happy', '{ok}'), (2, '10.0.0.9', '{1}', 'sad', '{happy}'), (3, '9.0.0.1', '{2}', 'ok', '{sad}'), (4, '10.0.0.11', '{0}', 'ecstatic', '{}')
CREATE TABLE u (n serial PRIMARY KEY, id int)
INSERT INTO u (id) SELECT id FROM t ORDER BY ip
INSERT INTO u (id) SELECT id FROM t ORDER BY a DESC LIMIT 3
INSERT INTO u (id) SELECT id FROM t ORDER BY ms
INSERT INTO u (id) SELECT id FROM t ORDER BY ROW(m, id) DESC
INSERT INTO u (id) SELECT id FROM (SELECT * FROM t ORDER BY ip LIMIT 3) s
INSERT INTO u (id) SELECT id FROM (SELECT DISTINCT id, m FROM t ORDER BY m) s
INSERT INTO u (id) SELECT DISTINCT ON (a) id FROM t ORDER BY a
CREATE SEQUENCE s
CREATE TABLE v AS SELECT nextval('s') AS n, id FROM t ORDER BY ip LIMIT 3
CREATE TABLE w AS SELECT nextval('s') AS n, id FROM (SELECT id FROM t ORDER BY a) x
CREATE TABLE z AS SELECT * FROM (SELECT nextval('s') AS n, id FROM t ORDER BY ms DESC) x
