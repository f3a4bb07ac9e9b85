CREATE TABLE c (k char(5), v varchar, t text, n varchar(9))
INSERT INTO c VALUES ('ab', 'ab ', 'ab ', 'ab ')
SELECT k = v, v <> k, k = t, k = n, v = t, k < v FROM c
SELECT k = 'ab '::varchar, k = t::varchar, k = v::text, k = 'ab '::text FROM c
SELECT k FROM c WHERE k IN (SELECT v FROM c)
SELECT a.k FROM c a JOIN c b ON a.k = b.v
ALTER TABLE c ALTER t TYPE varchar, ALTER v TYPE text
SELECT k = v, k = t FROM c
DELETE FROM c WHERE k <> t
