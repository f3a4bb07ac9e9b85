CREATE DOMAIN positive AS int CHECK (VALUE > 0)
CREATE FUNCTION q(n int) RETURNS record LANGUAGE sql AS $$ SELECT 1.26, 'abc'::text, n $$
SELECT * FROM q(1) x (a numeric(4,1), b char(5), c positive)
SELECT * FROM q(1) x (a numeric, b varchar(2), c int)
SELECT * FROM q(-1) x (a numeric, b text, c positive)
