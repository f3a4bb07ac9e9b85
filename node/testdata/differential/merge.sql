CREATE TABLE stock (item text PRIMARY KEY, count int NOT NULL CHECK (count >= 0), note text DEFAULT 'new', twice int GENERATED ALWAYS AS (count * 2) STORED)
CREATE TABLE moves (item text, change int)
CREATE MATERIALIZED VIEW m1 AS SELECT count(*) AS items, sum(count) AS total FROM stock
INSERT INTO stock VALUES ('a', 5, 'old'), ('b', 2, 'old'), ('c', 1, 'old')
INSERT INTO moves VALUES ('a', 3), ('b', -2), ('d', 4), ('e', -1), (NULL, 0)
MERGE INTO stock s USING moves m ON s.item = m.item WHEN MATCHED AND count + change = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET count = count + change, note = DEFAULT WHEN NOT MATCHED AND change > 0 THEN INSERT VALUES (item, change) WHEN NOT MATCHED THEN DO NOTHING
MERGE INTO stock USING moves ON false WHEN MATCHED THEN DO NOTHING
MERGE INTO stock USING (SELECT 1) one ON true WHEN MATCHED THEN UPDATE SET (count, note) = (count + 1, stock::text)
MERGE INTO stock s USING unnest(ARRAY['a', 'z']) x ON s.item = x WHEN NOT MATCHED THEN INSERT (count, item) VALUES ((SELECT max(count) FROM stock), x) WHEN MATCHED THEN UPDATE SET (count, note) = (SELECT count(*), min(item) FROM moves WHERE item >= x)
WITH big AS (SELECT * FROM moves WHERE change > 3) MERGE INTO stock USING big ON stock.item = big.item WHEN MATCHED AND EXISTS (SELECT FROM moves WHERE moves.item = stock.item) THEN UPDATE SET item = 'dd'
WITH gone AS (DELETE FROM moves WHERE change < 0 RETURNING *) MERGE INTO stock s USING gone g ON s.item = g.item WHEN NOT MATCHED THEN INSERT VALUES (g.item, -g.change)
WITH stock AS (SELECT 'q' AS item) MERGE INTO stock t USING stock s ON t.item = s.item WHEN NOT MATCHED THEN INSERT VALUES (item, 0)
MERGE INTO stock t USING stock a JOIN moves b USING (item) ON t.item = a.item AND t.count IN (SELECT count FROM stock) WHEN MATCHED THEN UPDATE SET count = change WHEN NOT MATCHED THEN DO NOTHING
-- Only the chosen action is evaluated.
MERGE INTO stock s USING (VALUES ('a', 0), ('y', 2)) v (item, n) ON s.item = v.item WHEN NOT MATCHED THEN INSERT VALUES (item, 10 / n) WHEN MATCHED AND n <> 0 THEN UPDATE SET count = 1 / n
-- A row may match twice, but may be affected only once.
MERGE INTO stock s USING (VALUES ('a', 1), ('a', 2)) v (item, n) ON s.item = v.item WHEN MATCHED THEN UPDATE SET count = n
MERGE INTO stock s USING (VALUES ('a', 1), ('a', 2)) v (item, n) ON s.item = v.item WHEN MATCHED AND n = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET count = n
MERGE INTO stock s USING (VALUES ('a', 1), ('a', 2)) v (item, n) ON s.item = v.item WHEN MATCHED AND n = 2 THEN UPDATE SET count = n WHEN MATCHED THEN DO NOTHING
MERGE INTO stock s USING (VALUES ('n', 1), ('n', 2)) v (item, n) ON s.item = v.item WHEN NOT MATCHED THEN INSERT VALUES (item, n) WHEN MATCHED THEN DELETE
WITH u AS (UPDATE stock SET count = 7 WHERE item = 'a' RETURNING item) MERGE INTO stock s USING u ON s.item = u.item WHEN MATCHED THEN DELETE
-- Errors.
MERGE INTO stock USING moves ON stock.item = moves.item WHEN MATCHED THEN UPDATE SET count = -1
MERGE INTO stock USING moves ON stock.item = moves.item WHEN NOT MATCHED THEN INSERT DEFAULT VALUES
MERGE INTO stock USING moves ON true WHEN MATCHED THEN DELETE WHEN MATCHED AND true THEN DO NOTHING
MERGE INTO stock USING moves ON true WHEN NOT MATCHED AND stock.count > 0 THEN DO NOTHING
MERGE INTO stock USING moves ON true WHEN NOT MATCHED THEN INSERT VALUES ('x', count)
MERGE INTO stock USING moves ON true WHEN MATCHED THEN UPDATE SET twice = 1
MERGE INTO stock USING moves ON true WHEN MATCHED AND item = 'a' THEN DELETE
MERGE INTO stock USING moves ON true WHEN MATCHED AND sum(change) > 0 THEN DELETE
MERGE INTO stock USING stock ON true WHEN MATCHED THEN DELETE
MERGE INTO stock USING (SELECT stock.item) s ON true WHEN MATCHED THEN DELETE
MERGE INTO stock USING moves ON true WHEN NOT MATCHED BY SOURCE THEN DELETE #refused
MERGE INTO stock USING moves ON false WHEN MATCHED THEN DELETE RETURNING * #refused
WITH m AS (MERGE INTO stock USING moves ON false WHEN MATCHED THEN DELETE) SELECT 1 #refused
-- Identities follow the order of the source, and only inserted rows take a number.
CREATE TABLE person (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text UNIQUE)
CREATE TABLE pet (name text, owner int REFERENCES person ON DELETE CASCADE)
MERGE INTO person p USING (VALUES ('zoe'), ('al')) v (name) ON p.name = v.name WHEN NOT MATCHED THEN INSERT (name) VALUES (name)
MERGE INTO person p USING (VALUES ('al'), ('mo'), ('zoe'), ('bo')) v (name) ON p.name = v.name WHEN NOT MATCHED THEN INSERT VALUES (DEFAULT, name)
MERGE INTO person USING (SELECT 1) v ON false WHEN NOT MATCHED THEN INSERT VALUES (90, 'x')
MERGE INTO person USING (SELECT 1) v ON false WHEN NOT MATCHED THEN INSERT OVERRIDING SYSTEM VALUE VALUES (90, 'x')
MERGE INTO person USING (SELECT 1) v ON false WHEN NOT MATCHED THEN INSERT (id, name) OVERRIDING USER VALUE VALUES (91, 'y')
MERGE INTO pet USING person ON owner = id WHEN NOT MATCHED THEN INSERT VALUES ('cat', id)
MERGE INTO pet USING (SELECT 0 AS id) v ON owner = id WHEN NOT MATCHED THEN INSERT VALUES ('dog', id)
BEGIN
MERGE INTO person USING (VALUES ('al'), ('jo')) v (n) ON name = n WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (name) VALUES (n)
SAVEPOINT s
MERGE INTO pet USING person ON owner = id WHEN MATCHED THEN UPDATE SET name = person.name
ROLLBACK TO s
MERGE INTO pet USING person ON owner = id WHEN MATCHED AND id > 3 THEN UPDATE SET name = person.name
COMMIT
CREATE TEMPORARY TABLE staging (item text, n int)
MERGE INTO staging USING moves ON false WHEN NOT MATCHED AND item IS NOT NULL THEN INSERT VALUES (item, change)
MERGE INTO stock s USING staging g ON s.item = g.item WHEN MATCHED THEN UPDATE SET count = n + 1 WHEN NOT MATCHED THEN INSERT VALUES (item, n)
DROP TABLE staging
BEGIN READ ONLY
MERGE INTO stock USING moves ON false WHEN MATCHED THEN DELETE
ROLLBACK
