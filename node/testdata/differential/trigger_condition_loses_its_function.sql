CREATE TYPE state AS ENUM ('open', 'paid', 'void')
CREATE DOMAIN small AS int
CREATE TABLE t (id int, s state)
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'note % %', TG_NAME, NEW.id; RETURN NEW; END $$
CREATE FUNCTION odd(x int) RETURNS boolean LANGUAGE sql AS 'SELECT x % 2 = 1'
CREATE FUNCTION odd(x text) RETURNS boolean LANGUAGE sql AS 'SELECT true'
CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW WHEN (odd(NEW.id)) EXECUTE FUNCTION note()
CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW WHEN (NEW.s = 'paid' AND NEW.id::small > 0) EXECUTE FUNCTION note()
DROP FUNCTION odd(int)
DROP FUNCTION odd(text)
ALTER FUNCTION odd RENAME TO uneven #refused
ALTER DOMAIN small RENAME TO tiny #refused
ALTER TYPE state RENAME VALUE 'paid' TO 'settled' #refused
ALTER TYPE state RENAME VALUE 'void' TO 'cancelled'
CREATE OR REPLACE FUNCTION odd(x int) RETURNS boolean LANGUAGE sql AS 'SELECT x % 2 <> 0'
INSERT INTO t VALUES (1, 'open'), (2, 'paid')
DROP FUNCTION odd CASCADE
INSERT INTO t VALUES (3, 'paid')
