CREATE TABLE parent (id int PRIMARY KEY)
CREATE TABLE item (id int PRIMARY KEY, qty int, p int, note text, CONSTRAINT declared CHECK (id > 0) NOT VALID)
INSERT INTO parent VALUES (1), (2)
INSERT INTO item VALUES (1, -1, 1), (2, 5, 9), (3, 5, 2)
ALTER TABLE item ADD CONSTRAINT positive CHECK (qty > 0) NOT VALID
ALTER TABLE item ADD CONSTRAINT known FOREIGN KEY (p) REFERENCES parent ON DELETE CASCADE NOT VALID
SELECT conname, convalidated, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'item'::regclass
INSERT INTO item VALUES (4, -1, 1)
INSERT INTO item VALUES (4, 1, 9)
UPDATE item SET note = 'x' WHERE id = 1
UPDATE item SET note = 'x' WHERE id = 2
UPDATE item SET p = 8 WHERE id = 2
DELETE FROM parent WHERE id = 2
ALTER TABLE item VALIDATE CONSTRAINT positive
ALTER TABLE item VALIDATE CONSTRAINT known
ALTER TABLE item ADD CHECK (id < 100), ALTER qty SET NOT NULL
ALTER TABLE item ALTER qty TYPE bigint, ALTER p TYPE bigint
ALTER TABLE parent ALTER id TYPE bigint
ALTER TABLE item RENAME CONSTRAINT positive TO above_zero
ALTER TABLE item ADD CONSTRAINT both_ CHECK (qty > 1) NOT VALID, VALIDATE CONSTRAINT both_
CREATE TABLE copied (LIKE item INCLUDING CONSTRAINTS)
SELECT conrelid::regclass::text, conname, convalidated FROM pg_constraint WHERE conrelid IN ('item'::regclass, 'copied'::regclass)
BEGIN
UPDATE item SET qty = 1, p = 1
ALTER TABLE item VALIDATE CONSTRAINT above_zero, VALIDATE CONSTRAINT known
COMMIT
SELECT conname, convalidated, pg_get_constraintdef(oid) LIKE '%NOT VALID' FROM pg_constraint WHERE conrelid = 'item'::regclass
DELETE FROM parent
