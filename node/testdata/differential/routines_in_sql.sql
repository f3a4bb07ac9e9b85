CREATE TABLE rate (code text PRIMARY KEY, eur int)
INSERT INTO rate VALUES ('usd', 2), ('yen', 3)
CREATE FUNCTION eur_of(c text) RETURNS int LANGUAGE sql STABLE AS $$ SELECT eur FROM rate WHERE code = c $$
SELECT eur_of('usd'), eur_of('none'), eur_of(c => 'yen')
SELECT code, eur_of(code) FROM rate WHERE eur_of(code) > 2
SELECT sum(eur_of(code)) FROM rate
-- A column takes precedence over a parameter.
CREATE FUNCTION shadowed(code text) RETURNS bigint LANGUAGE sql AS $$ SELECT count(*) FROM rate WHERE code = code AND code >= shadowed.code $$
SELECT shadowed('v')
CREATE FUNCTION inc(i int) RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT CASE WHEN i > 0 THEN 1 END; SELECT i + 1; END
SELECT inc(1), inc(NULL)
CREATE FUNCTION add_rate(c text, n int DEFAULT 7) RETURNS int LANGUAGE sql AS 'DELETE FROM rate WHERE code = $1; INSERT INTO rate VALUES (c, n) RETURNING eur'
SELECT add_rate('chf'), (SELECT count(*) FROM rate)
SELECT count(*) FROM add_rate('nok', 1)
SELECT count(*) FROM (SELECT add_rate('c' || i, i) FROM generate_series(1, 3) i) s
TABLE rate
CREATE FUNCTION halves(n int, OUT low int, OUT high int) LANGUAGE sql AS 'SELECT n / 2, n - n / 2'
SELECT * FROM halves(7)
SELECT halves(7), (halves(9)).high
SELECT eur, h.* FROM rate, halves(eur) h
CREATE FUNCTION total(VARIADIC n numeric[]) RETURNS numeric LANGUAGE sql AS 'SELECT sum(x) FROM unnest(n) x'
SELECT total(1, 2.5, '3'), total(VARIADIC ARRAY[4, 5]::numeric[])
SELECT total()
CREATE FUNCTION drain(least_eur int) RETURNS SETOF rate LANGUAGE sql AS 'DELETE FROM rate WHERE eur > least_eur RETURNING *'
SELECT * FROM drain(5)
CREATE FUNCTION row_of(c text) RETURNS rate LANGUAGE sql AS 'SELECT * FROM rate WHERE code = c'
SELECT row_of('usd'), row_of('none') IS NULL, (row_of('yen')).eur
CREATE FUNCTION doubled(r rate) RETURNS int LANGUAGE sql AS 'SELECT r.eur * 2'
SELECT doubled(rate) FROM rate
ALTER TABLE rate ADD COLUMN note text DEFAULT 'n'
SELECT row_of('usd'), doubled(row_of('usd'))
CREATE FUNCTION factorial_of(n int) RETURNS bigint LANGUAGE sql AS 'SELECT CASE WHEN n = 0 THEN 1 ELSE n * factorial_of(n - 1) END'
SELECT factorial_of(10)
CREATE FUNCTION frozen() RETURNS void LANGUAGE sql STABLE AS 'DELETE FROM rate'
SELECT frozen()
CREATE FUNCTION broken() RETURNS int LANGUAGE sql AS 'SELECT n FROM missing'
CREATE FUNCTION broken() RETURNS int LANGUAGE sql AS 'SELECT eur, eur FROM rate'
CREATE PROCEDURE reprice(factor int, INOUT changed bigint DEFAULT NULL) LANGUAGE sql AS $$ UPDATE rate SET eur = eur * factor; SELECT count(*) FROM rate $$
CALL reprice(2)
SELECT reprice(2)
CALL inc(1)
BEGIN
CALL reprice(factor => 3)
TABLE rate
ROLLBACK
ALTER PROCEDURE reprice RENAME TO scale_rates
CALL scale_rates(1, NULL)
DROP PROCEDURE scale_rates(int, bigint)
ALTER FUNCTION eur_of(text) SECURITY DEFINER SET search_path = p STRICT
SELECT eur_of('usd'), eur_of(NULL)
CREATE VIEW in_eur AS SELECT code, eur_of(code) FROM rate
TABLE in_eur
DROP FUNCTION eur_of
CREATE FUNCTION next_number() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT coalesce(max(n), 0) + 1 FROM invoice); END $$
CREATE TABLE invoice (n int PRIMARY KEY DEFAULT next_number(), v int)
INSERT INTO invoice (v) VALUES (1), (2), (3)
INSERT INTO invoice (v) SELECT i FROM generate_series(1, 2) i #refused
UPDATE invoice SET v = next_number() WHERE n = 1
TABLE invoice
-- Subqueries in the arguments of a function in FROM.
CREATE TABLE counted (n int PRIMARY KEY)
CREATE FUNCTION count_in(first int, more int DEFAULT 0) RETURNS SETOF counted LANGUAGE sql AS 'INSERT INTO counted SELECT generate_series(first, first + more) RETURNING *'
SELECT * FROM count_in((SELECT count(*)::int FROM counted), more => (SELECT 1) + 1)
SELECT * FROM count_in((SELECT max(n) + 1 FROM counted)) WITH ORDINALITY AS c(a, b)
SELECT c.n, g FROM counted c LEFT JOIN generate_series(2, (SELECT max(n) FROM counted WHERE n <= c.n)) g ON true
SELECT * FROM unnest(ARRAY(SELECT n FROM counted ORDER BY n DESC)) WITH ORDINALITY ORDER BY ordinality
SELECT * FROM generate_series(1, (SELECT n FROM counted))
CREATE FUNCTION pairs(most int) RETURNS TABLE (n int, twice int) LANGUAGE sql AS 'SELECT n, 2 * n FROM counted WHERE n <= most'
CREATE FUNCTION singles(most int) RETURNS SETOF int LANGUAGE sql AS 'SELECT n FROM counted WHERE n <= most'
SELECT pairs(2)
SELECT singles(2) ORDER BY 1 DESC
SELECT 1 IN (SELECT singles((SELECT 2)))
