CREATE TABLE t (a float(24), b float(8), c float(25))
INSERT INTO t VALUES (1 / 3.0, 1 / 3.0, (1 / 3.0)::float(24))
SELECT substring('abcdef' FOR 2 FROM 3) #refused
SELECT substring(substring('abcdef' FOR 5) FROM 3 FOR 2)
SELECT * FROM ((SELECT a FROM t ORDER BY a DESC LIMIT 1) ORDER BY a) s
CREATE VIEW v AS (SELECT a FROM t ORDER BY a DESC LIMIT 1) ORDER BY a
SELECT array_agg((SELECT a FROM t ORDER BY a LIMIT 1) ORDER BY b) FROM t
SELECT rank() OVER w FROM t WINDOW w AS (ORDER BY a) ORDER BY b
