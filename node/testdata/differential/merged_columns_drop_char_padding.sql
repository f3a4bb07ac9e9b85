CREATE TABLE five (k char(5), n int)
CREATE TABLE three (k char(3), m int)
CREATE TABLE texts (k text, o int)
CREATE TABLE varying (k varchar(7), p int)
INSERT INTO five VALUES ('ab', 1), ('c', 2), (NULL, 3)
INSERT INTO three VALUES ('ab', 1), ('d', 2)
INSERT INTO texts VALUES ('ab', 1), ('e ', 2)
INSERT INTO varying VALUES ('ab', 1), ('f ', 2)
SELECT * FROM five FULL JOIN three USING (k)
SELECT * FROM three FULL JOIN five USING (k)
SELECT * FROM five FULL JOIN five other USING (k)
SELECT * FROM five FULL JOIN texts USING (k)
SELECT * FROM texts FULL JOIN five USING (k)
SELECT * FROM five FULL JOIN varying USING (k)
SELECT * FROM varying FULL JOIN five USING (k)
SELECT k, k = 'd', octet_length(k) FROM five NATURAL FULL JOIN three
SELECT * FROM five FULL JOIN three USING (k) FULL JOIN five third USING (k)
SELECT * FROM texts RIGHT JOIN five USING (k)
SELECT * FROM varying RIGHT JOIN five USING (k)
SELECT * FROM five RIGHT JOIN texts USING (k)
SELECT * FROM five RIGHT JOIN three USING (k)
SELECT * FROM five LEFT JOIN three USING (k)
SELECT * FROM five JOIN texts USING (k)
SELECT * FROM texts JOIN five USING (k)
SELECT * FROM five JOIN three USING (k)
SELECT * FROM varying JOIN five USING (k)
SELECT * FROM five JOIN varying USING (k)
SELECT ROW(k, n) FROM five UNION ALL SELECT ROW(k, m) FROM three
SELECT ROW(k, o) FROM texts UNION ALL SELECT ROW(k, m) FROM three
SELECT ROW(k, n) FROM five WHERE n = 2 UNION SELECT ROW(k, m) FROM three
SELECT CASE WHEN n = 1 THEN ROW(five.k) ELSE ROW(three.k) END FROM five, three
SELECT coalesce(CASE WHEN n = 1 THEN ROW(ROW(five.k), ARRAY[five.k]) END, ROW(ROW(t.k), ARRAY[t.k])) FROM five, texts t
