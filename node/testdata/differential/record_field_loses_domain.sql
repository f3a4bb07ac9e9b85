CREATE DOMAIN price AS numeric(6,2) CHECK (VALUE > 0)
CREATE DOMAIN needed AS int NOT NULL
CREATE TABLE t (id needed, p price)
INSERT INTO t VALUES (1, 1)
DO $$ DECLARE r record; BEGIN SELECT * INTO r FROM t; r.p := -1; END $$
DO $$ DECLARE r record; BEGIN SELECT * INTO r FROM t WHERE false; r.p := 2; END $$
DO $$ DECLARE r record; BEGIN SELECT p + 0 AS p INTO r FROM t; r.p := -1; END $$
DO $$ DECLARE r record; BEGIN FOR r IN SELECT b.p FROM t a JOIN t b USING (id) ORDER BY 1 LOOP r.p := -1; END LOOP; END $$
DO $$ DECLARE r record; BEGIN UPDATE t SET id = 2 RETURNING p INTO r; r.p := -1; END $$
DO $$ DECLARE r record; BEGIN SELECT t INTO r FROM t; r.t.p := -1; END $$
