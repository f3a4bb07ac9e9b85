CREATE TABLE job (id bigint PRIMARY KEY)
INSERT INTO job VALUES (1), (2), (3), (4), (5)
CREATE FUNCTION finish(one bigint) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN DELETE FROM job WHERE id = one; RETURN found; END $$
CREATE FUNCTION finish(many bigint[]) RETURNS SETOF bigint LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY DELETE FROM job WHERE id = ANY (many) RETURNING id; END $$
SELECT finish(1), finish(9)
SELECT finish(ARRAY[2, 3]) ORDER BY 1
SELECT * FROM finish(4)
SELECT 'done' WHERE finish(5)
SELECT 'done' WHERE finish(ARRAY[5]) = 5
