CREATE TABLE t (n int PRIMARY KEY, c char(5), d char(3), x text, v varchar(9), a char(3)[])
INSERT INTO t VALUES (1, 'ab', 'ab', 'ab ', 'ab ', '{a,NULL,bcd}'), (2, NULL, 'e', 'y ', 'y', '{{a},{b}}'), (3, 'q', NULL, NULL, NULL, NULL)
SELECT a, a::text, a::text[], a::varchar(9), ROW(c, n, a), ROW(c, ROW(d))::text, t FROM t
SELECT ARRAY[c, c], ARRAY[c, d], ARRAY[c, 'z'], ARRAY[x, c], ARRAY[c, NULL], ARRAY[[c], [d]] FROM t
SELECT concat(a, ROW(c)), format('%s', a), array_to_string(a, '|'), quote_literal(a), ROW(c) || 'x' FROM t
SELECT a || d, a || c, c || a, array_append(a, 'z '), a || a, a[1:2], array_remove(a, 'a '), a[1] FROM t WHERE n <> 2
SELECT array_agg(c ORDER BY n), array_agg(DISTINCT d), array_agg(c ORDER BY n)::text, min(c), max(d), mode() WITHIN GROUP (ORDER BY c), max(a) FROM t
SELECT ARRAY(SELECT c FROM t ORDER BY n), ARRAY(SELECT coalesce(c, 'z') FROM t ORDER BY n)
SELECT unnest(a), unnest(ARRAY[c, d, 'z']) FROM t
SELECT u, i FROM t, unnest(ARRAY[c, d]) WITH ORDINALITY z(u, i)
SELECT to_json(ARRAY[c, d]), to_jsonb(coalesce(c, 'z')), jsonb_build_array(coalesce(c, d)), json_build_array(coalesce(c, d)) FROM t
SELECT json_agg(coalesce(c, d) ORDER BY n), jsonb_agg(coalesce(c, d) ORDER BY n), string_agg(coalesce(c, d), '|' ORDER BY n) FROM t
SELECT a, ROW(c, n) FROM t ORDER BY 1, 2 LIMIT 2 #ordered
UPDATE t SET x = a WHERE n = 1 RETURNING x, a, ROW(c), coalesce(c, 'z')
CREATE TABLE u (v varchar(2)[])
INSERT INTO u SELECT a FROM t WHERE n = 2
