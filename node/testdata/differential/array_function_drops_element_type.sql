CREATE TABLE t (id int PRIMARY KEY, ip inet, net cidr, at timetz, j json, m mood)
INSERT INTO t VALUES (1, '10.0.0.10', '10.0.0.0/8', '10:00+05', '{"b":1,  "a":2}', 'happy'), (2, '10.0.0.9', '9.0.0.0/8', '09:00+00', '[ ]', 'sad'), (3, '9.1.0.0/16', '100.1.1.1/32', '08:00-03', '1.0e1', 'ok')
CREATE TABLE u AS SELECT id, rank() OVER (ORDER BY (array_append(ARRAY[ip], ip))[2]) AS a, rank() OVER (ORDER BY (ARRAY[at] || at)[2]) AS b, (array_fill(ip, ARRAY[1]))[1] < '10.0.0.9' AS c, ((ARRAY[ip, ip])[2:2])[1]::text AS d FROM t
CREATE TABLE v AS SELECT id, rank() OVER (ORDER BY (ARRAY[[m], [m]])[2][1]) AS a, rank() OVER (ORDER BY ((ARRAY[[m], [m]])[1:1][1:1])[1][1]) AS b, to_jsonb(ARRAY[j] || j) AS c, to_jsonb(array_append(ARRAY[j], '{"x": 1}')) AS d FROM t
SELECT array_append(ARRAY[j], '{') FROM t
CREATE TABLE w AS SELECT x::text AS x, rank() OVER (ORDER BY x) AS r FROM (SELECT ip FROM t UNION ALL SELECT net FROM t) s (x)
CREATE TABLE merged AS SELECT x::text AS x, rank() OVER (ORDER BY x) AS r FROM (SELECT ip AS x FROM t) a FULL JOIN (SELECT net AS x FROM t) b USING (x)
SELECT x FROM (SELECT net AS x FROM t) b LEFT JOIN (SELECT ip AS x FROM t) a USING (x) ORDER BY x
SELECT min(net), max(net), max(greatest(net, '9.0.0.0/8')::text), max(nullif(net, '9.0.0.0/8')) FROM t
UPDATE t SET ip = net WHERE id = 3
