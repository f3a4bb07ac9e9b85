CREATE TABLE t (id int PRIMARY KEY, g text, n int)
INSERT INTO t VALUES (1, 'a', 10), (2, 'a', 20), (3, 'b', 30), (4, 'b', NULL), (5, NULL, 50)
CREATE FUNCTION top(grp text, k int DEFAULT 1) RETURNS TABLE (id int, amount bigint) LANGUAGE sql AS $$ SELECT id, n FROM t WHERE g = grp AND n > 0 ORDER BY n DESC LIMIT k $$
SELECT * FROM top('a') #read
SELECT * FROM top('a', 2) #read
SELECT x.amount FROM top(k => 5, grp => 'b') x #read
SELECT * FROM top('a', 2) AS x (i, j) WHERE j < 20 #read
SELECT t.id, x.* FROM t, top(t.g) x #read
SELECT t.id, x.* FROM t LEFT JOIN LATERAL top(t.g, 2) x ON x.id <> t.id #read
SELECT id, (SELECT sum(amount) FROM top(t.g, 9)) FROM t #read
WITH t AS (SELECT 1 AS id) SELECT * FROM top('a') #read
SELECT * FROM top() #read
SELECT * FROM top(1, 2, 3) #read
-- A column takes precedence over a parameter of the same name.
CREATE FUNCTION shadow(n int) RETURNS SETOF int LANGUAGE sql AS $$ SELECT n + shadow.n + $1 FROM t $$
SELECT * FROM shadow(100) #read
SELECT s FROM shadow(1) s WHERE s > 20 #read
SELECT shadow FROM shadow(NULL) #read
CREATE FUNCTION rows_of(lo int) RETURNS SETOF t LANGUAGE sql STRICT AS $$ SELECT * FROM t WHERE id >= coalesce(lo, 0) $$
SELECT * FROM rows_of(4) #read
SELECT count(*) FROM rows_of(NULL) #read
SELECT t.id, count(r.id) FROM t LEFT JOIN rows_of(t.n / 10) r ON true GROUP BY t.id #read
CREATE FUNCTION stats(m int, OUT g text, OUT total bigint) RETURNS SETOF record LANGUAGE sql AS $$ SELECT g, sum(n * m) + sum(m) FROM t GROUP BY g HAVING count(*) >= m - 1 $$
SELECT * FROM stats(3) #read
SELECT t.id, s.* FROM t, stats(t.id) s #read
CREATE FUNCTION nested(m int) RETURNS TABLE (g text, best bigint) LANGUAGE sql AS $$ WITH s AS (SELECT * FROM stats(m)) SELECT s.g, (SELECT amount + m FROM top(s.g)) FROM s $$
SELECT * FROM nested(1) #read
SELECT t.id, x.* FROM t, nested(t.id) x #read
CREATE FUNCTION upto(n int) RETURNS SETOF int LANGUAGE sql AS $$ WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < n) SELECT i FROM r $$
SELECT * FROM upto(3) a, upto(2) b #read
CREATE FUNCTION whole(k int) RETURNS SETOF text LANGUAGE sql AS $$ SELECT b::text FROM t a LEFT JOIN t b ON b.id = a.id + k $$
SELECT * FROM whole(3) #read
CREATE FUNCTION moods(m mood) RETURNS TABLE (x mood) LANGUAGE sql AS $$ SELECT m UNION SELECT 'ok'::mood $$
SELECT x, x < 'happy' FROM moods('sad') #read
INSERT INTO t SELECT i + 10, 'c', i FROM upto(2) i
DELETE FROM t WHERE id IN (SELECT id FROM top('c'))
CREATE FUNCTION bad() RETURNS TABLE (a int, b int) LANGUAGE sql AS $$ SELECT 1 $$
CREATE FUNCTION bad() RETURNS SETOF int LANGUAGE sql AS $$ SELECT g FROM t $$
CREATE FUNCTION bad(a int) RETURNS SETOF int LANGUAGE sql AS $$ SELECT $2 $$
CREATE FUNCTION bad() RETURNS SETOF int LANGUAGE sql AS $$ SELECT n FROM nowhere $$
CREATE OR REPLACE FUNCTION shadow(n int) RETURNS SETOF text LANGUAGE sql AS $$ SELECT g FROM t $$
-- Defaults of scalar functions.
CREATE FUNCTION price(net numeric, rate numeric DEFAULT 0.19, digits int = 1 + 1) RETURNS numeric LANGUAGE sql RETURN round(net * (1 + rate), digits)
SELECT price(10), price(10, 0.07), price(10, digits => 0), price(digits => 1, net => 3), price(10, NULL) #read
SELECT price(rate => 1) #read
CREATE FUNCTION price(net numeric) RETURNS numeric LANGUAGE sql RETURN net
SELECT price(1.5) #read
CREATE FUNCTION bad(a int DEFAULT 1, b int) RETURNS int LANGUAGE sql RETURN a
CREATE FUNCTION bad(a int DEFAULT true) RETURNS int LANGUAGE sql RETURN a
CREATE OR REPLACE FUNCTION price(net numeric, rate numeric, digits int) RETURNS numeric LANGUAGE sql RETURN 1
DROP FUNCTION nested, stats, top, shadow, rows_of, upto, whole, moods
DROP FUNCTION price(numeric), price(numeric, numeric, int)
-- An argument keeps its representation when the call is decorrelated, and an enum its order.
CREATE TABLE forms (id int PRIMARY KEY, x numeric, span interval, m mood)
INSERT INTO forms VALUES (1, 1.50, '45 days', 'happy'), (2, 1.5, '1 mon 15 days', 'sad'), (3, NULL, NULL, 'ok')
CREATE FUNCTION shown(a numeric, b interval) RETURNS SETOF text LANGUAGE sql AS $$ SELECT max(a::text || (date '2024-02-01' + b)::text) FROM forms $$
CREATE FUNCTION above(least_mood mood) RETURNS SETOF mood LANGUAGE sql AS $$ SELECT m FROM forms WHERE m > least_mood ORDER BY 1 LIMIT 1 $$
CREATE MATERIALIZED VIEW form_calls AS SELECT id, shown, above FROM forms, shown(x, span) LEFT JOIN above(m) ON true
UPDATE forms SET x = 1.500, m = 'ecstatic' WHERE id = 2
