CREATE TABLE a (id int PRIMARY KEY, n numeric, n3 numeric(10,3), ns numeric(4,2)[])
CREATE TABLE b (id int PRIMARY KEY, n numeric(5,1), n3 numeric, ns numeric[])
INSERT INTO a VALUES (1, NULL, NULL, NULL), (2, 0, 0, '{0}'), (3, 1.5, 1.5, '{1.5}')
INSERT INTO b VALUES (1, NULL, NULL, NULL), (2, 0, 0, '{0}'), (3, 1.5, 1.5, '{1.5}')
CREATE MATERIALIZED VIEW joined AS SELECT a.id, b.id AS other FROM a JOIN b ON a.n3 IS NOT DISTINCT FROM b.n
CREATE MATERIALIZED VIEW by_row AS SELECT a.id, b.n FROM a LEFT JOIN b ON (a.n, a.id) IS NOT DISTINCT FROM (b.n, b.id)
CREATE MATERIALIZED VIEW correlated AS SELECT id, (SELECT max(b.id) FROM b WHERE b.n IS NOT DISTINCT FROM a.n3) FROM a
INSERT INTO a (id) VALUES (4)
UPDATE a SET n = (SELECT max(b.id) FROM b WHERE b.n IS NOT DISTINCT FROM nullif(a.id, 1))
DELETE FROM a USING b WHERE a.n3 IS NOT DISTINCT FROM b.n AND b.id = 1
