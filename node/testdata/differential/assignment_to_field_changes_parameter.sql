CREATE TABLE accounts (id int, v int)
CREATE FUNCTION account(id int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE account accounts; BEGIN account.id := 5; RETURN id; END $$ #refused
CREATE FUNCTION entry(id int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE entry accounts; BEGIN entry.v := id; RETURN coalesce(entry.id, entry.v + 1); END $$
CREATE FUNCTION bump(id int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE id int := 7; BEGIN bump.id := bump.id + id; RETURN bump.id; END $$
SELECT entry(1), bump(1)
