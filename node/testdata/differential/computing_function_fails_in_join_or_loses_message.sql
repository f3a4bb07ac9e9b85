CREATE TABLE t (id int PRIMARY KEY)
CREATE TABLE u (id int PRIMARY KEY)
INSERT INTO t VALUES (1), (2), (3)
INSERT INTO u VALUES (2)
CREATE FUNCTION gap(x int, y int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN IF x + y > 7 THEN RAISE 'raised for %', x USING HINT = 'less'; END IF; RETURN x - y; END $$
SELECT * FROM t JOIN u ON gap(t.id, u.id) <= 0
SELECT gap(id, 5) FROM t
SELECT id FROM t WHERE gap(id, 5) < 0
SELECT sum(gap(id, 5)) FROM t
DO $$ BEGIN PERFORM gap(id, 5) FROM t; END $$
