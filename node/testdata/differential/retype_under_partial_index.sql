CREATE TABLE task (id int PRIMARY KEY, queue int, tries int, state varchar(10))
CREATE INDEX ON task (id) WHERE tries < 5 AND state = 'new'
CREATE UNIQUE INDEX ON task (queue) WHERE tries < 5
INSERT INTO task VALUES (1, 1, 0, 'new'), (2, 1, 7, 'new')
ALTER TABLE task ALTER tries TYPE smallint, ALTER state TYPE text
INSERT INTO task VALUES (3, 1, 4, 'new')
INSERT INTO task VALUES (3, 1, 5, 'new')
INSERT INTO task VALUES (4, 1, 1, 'new') ON CONFLICT (queue) WHERE tries < 5 DO NOTHING
ALTER TABLE task ALTER tries TYPE int USING 0
ALTER TABLE task ALTER tries TYPE text
ALTER TABLE task ALTER tries TYPE bigint USING 7 - tries
INSERT INTO task VALUES (5, 2, 1, 'new'), (6, 2, 1, 'new')
ALTER TABLE task ALTER tries TYPE numeric USING tries + 0.5
INSERT INTO task VALUES (7, 1, 4.9, 'new')
SELECT * FROM task WHERE tries < 5 AND state = 'new' ORDER BY id
ALTER TABLE task ALTER state TYPE varchar(20), DROP tries
SELECT * FROM task ORDER BY id
CREATE TABLE job (queue bigint, tries bigint)
CREATE UNIQUE INDEX ON job (queue) WHERE tries < 5
CREATE UNIQUE INDEX ON job ((queue + 1)) WHERE tries IN (7, 8)
INSERT INTO job VALUES (1, 0), (2, 7)
ALTER TABLE job ALTER tries TYPE int, ALTER queue TYPE smallint
INSERT INTO job VALUES (1, 1) ON CONFLICT (queue) WHERE tries < 5 DO UPDATE SET tries = 2
INSERT INTO job VALUES (1, 1) ON CONFLICT (queue) WHERE tries < 6 DO NOTHING
INSERT INTO job VALUES (2, 8) ON CONFLICT ((queue + 1)) WHERE tries IN (7, 8) DO UPDATE SET tries = 8
SELECT * FROM job ORDER BY queue
