CREATE TABLE member (id serial PRIMARY KEY, name varchar(8), club int DEFAULT 1, gone bool DEFAULT false, twice int GENERATED ALWAYS AS (club * 2) STORED)
CREATE TABLE club (id int PRIMARY KEY, open bool)
INSERT INTO club VALUES (1, true), (2, false), (3, true)
CREATE VIEW present (who, nr, loud, club, twice) AS SELECT name, m.id, upper(name), club, twice FROM member m WHERE NOT gone ORDER BY name
INSERT INTO present VALUES ('Ida') RETURNING *
INSERT INTO present (who, club) VALUES ('Bo', 2), ('Cy', DEFAULT) RETURNING nr, loud, present
INSERT INTO present (nr, who) SELECT id + 10, 'c' || id FROM club
INSERT INTO present VALUES ('Al', 20, 'AL')
INSERT INTO present (loud) VALUES (DEFAULT)
INSERT INTO present (nr, twice) VALUES (20, 4)
INSERT INTO present (nr, gone) VALUES (20, true)
INSERT INTO present (nr, who) VALUES (20, 'far too long')
INSERT INTO member VALUES (30, 'Old', 1, true)
UPDATE present SET who = lower(loud) || '!' WHERE loud LIKE 'I%' RETURNING *
UPDATE present SET loud = 'X'
UPDATE present p SET club = c.id + 1 FROM club c WHERE c.id = p.club AND NOT c.open RETURNING p.loud, c.open
UPDATE present SET (who, club) = (SELECT lower(loud), min(id) FROM club WHERE id > present.club) WHERE nr > 10
UPDATE present SET club = DEFAULT WHERE nr = 11 RETURNING club
UPDATE present SET who = 'none' WHERE nr = 30
UPDATE present SET who = 'x' WHERE gone
DELETE FROM present WHERE ctid IS NULL
DELETE FROM present WHERE nr >= 13 RETURNING loud, (SELECT count(*) FROM club WHERE id <= present.club)
DELETE FROM present USING club WHERE club.id = present.club AND loud = 'C2'
WITH gone AS (DELETE FROM present WHERE nr = 11 RETURNING who) INSERT INTO present (nr, who) SELECT 40, who FROM gone
INSERT INTO present (nr, who) VALUES (1, 'new'), (41, 'new') ON CONFLICT (nr) DO UPDATE SET who = excluded.loud || present.nr WHERE present.loud <> '' RETURNING *
INSERT INTO present (nr, who) VALUES (30, 'hidden') ON CONFLICT (nr) DO UPDATE SET who = excluded.who
INSERT INTO present (nr) VALUES (1) ON CONFLICT DO NOTHING
INSERT INTO present (nr) VALUES (1) ON CONFLICT (id) DO NOTHING
INSERT INTO present (nr) VALUES (1) ON CONFLICT ON CONSTRAINT member_pkey DO NOTHING
INSERT INTO present (nr) VALUES (1) ON CONFLICT (nr) DO UPDATE SET loud = ''
CREATE UNIQUE INDEX ON member (upper(name)) WHERE id > 40
INSERT INTO present (nr, who) VALUES (42, 'NEW') ON CONFLICT (loud) WHERE nr > 40 DO NOTHING
BEGIN
INSERT INTO present (nr) VALUES (50)
INSERT INTO present (nr) VALUES (51)
UPDATE present SET club = 3 WHERE nr >= 50
COMMIT
-- Defaults, and names that change.
ALTER VIEW present ALTER club SET DEFAULT 3
CREATE VIEW outer_view AS SELECT nr AS n, nr AS again, club, loud FROM present WHERE nr < 100
ALTER TABLE member RENAME name TO label
ALTER TABLE member ADD extra int DEFAULT 7
ALTER VIEW present RENAME nr TO number
INSERT INTO outer_view (n) VALUES (60) RETURNING *
ALTER VIEW outer_view ALTER club SET DEFAULT 2
INSERT INTO outer_view (again, club) VALUES (61, DEFAULT), (162, 1) RETURNING *
UPDATE outer_view SET club = DEFAULT WHERE n > 50
INSERT INTO outer_view (n, again) VALUES (63, 63)
UPDATE outer_view SET n = 1, again = 2
UPDATE outer_view SET loud = ''
-- Check options.
CREATE VIEW open_ AS SELECT id, club FROM member WHERE club IN (SELECT id FROM club WHERE open)
CREATE VIEW local_ AS SELECT * FROM open_ WHERE id < 200 WITH LOCAL CHECK OPTION
CREATE VIEW cascaded_ AS SELECT * FROM open_ WHERE id < 200 WITH CHECK OPTION
CREATE VIEW above AS SELECT * FROM cascaded_ WHERE id > 150
INSERT INTO local_ VALUES (70, 2)
INSERT INTO local_ VALUES (270, 1)
INSERT INTO cascaded_ VALUES (71, 1), (72, 2)
INSERT INTO cascaded_ VALUES (71, NULL)
INSERT INTO above VALUES (71, 1)
INSERT INTO above VALUES (172, 2)
INSERT INTO cascaded_ VALUES (71, 2) ON CONFLICT DO NOTHING
INSERT INTO cascaded_ VALUES (71, 2) ON CONFLICT (id) DO UPDATE SET club = excluded.club
INSERT INTO cascaded_ VALUES (71, 2) ON CONFLICT (id) DO UPDATE SET club = 3
UPDATE cascaded_ SET club = 2 WHERE id = 71
UPDATE local_ SET club = 2 WHERE id = 71
UPDATE cascaded_ SET id = id + 1000
DELETE FROM above
ALTER VIEW open_ SET (check_option = local)
INSERT INTO local_ VALUES (73, 2)
ALTER VIEW open_ SET (check_option = sometimes)
ALTER VIEW open_ RESET (check_option)
INSERT INTO local_ VALUES (73, 2)
CREATE FUNCTION moves() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.id := NEW.id + 500; RETURN NEW; END $$
CREATE TRIGGER moves BEFORE INSERT ON member FOR EACH ROW EXECUTE FUNCTION moves()
INSERT INTO local_ VALUES (74, 1)
CREATE PROCEDURE leaves(id int) LANGUAGE plpgsql AS $$ BEGIN DELETE FROM local_ l WHERE l.id = leaves.id; END $$
CALL leaves(50)
-- Views that are not updatable.
CREATE VIEW v1 AS SELECT DISTINCT id FROM club
CREATE VIEW v2 AS SELECT count(*) AS id FROM club
CREATE VIEW v3 AS SELECT id, rank() OVER (ORDER BY id) FROM club
CREATE VIEW v4 AS SELECT id, generate_series(1, 2) FROM club
CREATE VIEW v5 AS SELECT club.id FROM club JOIN member USING (id)
CREATE VIEW v6 AS SELECT id FROM club ORDER BY id LIMIT 1
CREATE VIEW v7 AS SELECT id FROM club UNION ALL SELECT 1
CREATE VIEW v8 AS SELECT id FROM v1
CREATE VIEW v9 AS SELECT id + 1 AS id FROM club WHERE id = 3
CREATE VIEW v10 AS SELECT 1 AS id FROM club ORDER BY count(*)
CREATE VIEW v11 AS SELECT id, (SELECT count(*) FROM member WHERE club = c.id) AS size FROM club c
DELETE FROM v1
DELETE FROM v2
UPDATE v3 SET id = 1
INSERT INTO v4 VALUES (9)
DELETE FROM v5
DELETE FROM v6
DELETE FROM v7
DELETE FROM v8
UPDATE v9 SET id = 1
DELETE FROM v9 RETURNING id
DELETE FROM v10
INSERT INTO v11 VALUES (9)
DELETE FROM v11 WHERE size < 0 #refused
MERGE INTO local_ USING club ON false WHEN NOT MATCHED THEN DO NOTHING
CREATE VIEW v12 AS SELECT DISTINCT id FROM club WITH CHECK OPTION
ALTER VIEW v9 SET (check_option = local)
SELECT table_name, check_option, is_updatable, is_insertable_into FROM information_schema.views WHERE table_schema = 'public'
SELECT table_name, is_insertable_into FROM information_schema.tables WHERE table_schema = 'public'
SELECT table_name, column_name, is_updatable FROM information_schema.columns WHERE table_schema = 'public'
SELECT pg_relation_is_updatable('v9'::regclass, false), pg_relation_is_updatable('above'::regclass, false), pg_relation_is_updatable('v1'::regclass, false)
