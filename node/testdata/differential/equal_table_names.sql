CREATE SCHEMA north
CREATE SCHEMA south
CREATE TABLE north.usage (id int PRIMARY KEY, kwh int)
CREATE TABLE south.usage (id int PRIMARY KEY, kwh int, price int)
INSERT INTO north.usage VALUES (1, 10), (2, 20)
INSERT INTO south.usage VALUES (2, 200, 5), (3, 300, 6)
SELECT * FROM north.usage JOIN south.usage USING (id)
SELECT north.usage.kwh, south.usage.kwh, price FROM north.usage FULL JOIN south.usage ON north.usage.id = south.usage.id ORDER BY 1, 2
SELECT south.usage.* FROM north.usage, south.usage WHERE north.usage.id = 1 ORDER BY 1
SELECT north.usage.id, (SELECT south.usage.kwh + north.usage.kwh) FROM north.usage, south.usage ORDER BY 1, 2
SELECT north.usage.kwh, sum(south.usage.kwh) FROM north.usage, south.usage GROUP BY north.usage.kwh ORDER BY 1
SELECT north.usage.price FROM north.usage, south.usage
SELECT usage.price FROM north.usage, south.usage
SELECT usage.* FROM north.usage, south.usage
SELECT usage FROM north.usage, south.usage
SELECT kwh FROM north.usage, south.usage
SELECT 1 FROM north.usage, north.usage
SELECT 1 FROM north.usage, south.usage, north.usage
SELECT 1 FROM north.usage, south.usage AS usage
SELECT 1 FROM north.usage, (south.usage CROSS JOIN (SELECT 1) one) AS usage
CREATE VIEW both_sides AS SELECT north.usage.kwh AS n, south.usage.kwh AS s FROM north.usage JOIN south.usage USING (id)
SELECT * FROM both_sides
CREATE FUNCTION pairs() RETURNS TABLE (n int, s int) LANGUAGE sql AS 'SELECT north.usage.kwh, south.usage.kwh FROM north.usage JOIN south.usage USING (id)'
SELECT * FROM pairs()
CREATE POLICY paired ON north.usage USING (EXISTS (SELECT FROM north.usage, south.usage))
UPDATE north.usage SET kwh = south.usage.kwh FROM south.usage WHERE north.usage.id = south.usage.id
SELECT * FROM north.usage ORDER BY id
