CREATE TEMP SEQUENCE q
SELECT nextval('pg_temp.q')
SELECT nextval('p.q')
DROP SEQUENCE q
