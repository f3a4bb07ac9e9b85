CREATE TABLE t (id int PRIMARY KEY, a int[], s varchar(2)[], e mood[], j jsonb, n numeric(4, 1)[])
INSERT INTO t (id, a, j) VALUES (1, '{1,2,3}', '{"a": {"b": 1.50}}'), (2, NULL, NULL), (3, '{}', '{}')
UPDATE t SET a[2] = 20
UPDATE t SET a[6] = 60, a[-1] = a[2], a[id] = NULL
UPDATE t SET a[0:1] = '{7,8,9}', s[1] = 'ab', e[2] = 'ok', n[1] = 1.26
UPDATE t SET a[:0] = ARRAY[4, 5], a[6:] = ARRAY[1.6]
UPDATE t SET a[9:10] = '{1,2}', (s[2], s[3]) = ('c', 'd'), a[1.6] = (SELECT max(id) FROM t) RETURNING a, array_dims(a)
UPDATE t SET a[1:2] = NULL
UPDATE t SET a = NULL
UPDATE t SET a[1:2] = NULL WHERE id = 1
UPDATE t SET a[:2] = '{1,2}'
UPDATE t SET a[3:2] = '{1,2}' WHERE id = 2
UPDATE t SET a[1:2][2:4] = '{1,2,3,4,5,6}'
UPDATE t SET a[2][3] = 0, a[1:2][4:4] = '{{8},{9}}', a[1:1] = '{-1,-2,-3}'
UPDATE t SET a[2][2:2] = '{70,71}'
UPDATE t SET a[3][2] = 0
UPDATE t SET a[1] = 0
UPDATE t SET a[1:1][2:2][1:1] = '{1}'
UPDATE t SET a[1:2] = '{1}'
UPDATE t SET a[2:1] = '{1}'
UPDATE t SET a[NULL][1] = 1
UPDATE t SET s[1] = 'abc'
UPDATE t SET e[1] = 'bored'
UPDATE t SET a[1] = 'x'::text
UPDATE t SET a[1] = DEFAULT
UPDATE t SET a[1] = 1, a = NULL
UPDATE t SET a = NULL, a[1] = 1
UPDATE t SET id[1] = 1
UPDATE t SET a.x = 1
UPDATE t SET a[true] = 1
UPDATE t SET j['a']['c'] = '2.0', j['list'][2]['k'] = 'true', j['none'] = NULL
UPDATE t SET j['list'][-1] = '"last"', j['list']['0'] = to_jsonb(id), j[5] = '[]', j['x'][-2][1] = '1'
UPDATE t SET j['list'][-4] = '1'
UPDATE t SET j['list']['k'] = '1'
UPDATE t SET j['none']['k'] = '1'
UPDATE t SET j[NULL] = '1'
UPDATE t SET j[1:2] = '1'
UPDATE t SET j['a'] = 1
UPDATE t SET j = CASE id WHEN 1 THEN '[]'::jsonb WHEN 2 THEN NULL ELSE '[1]' END
UPDATE t SET j[2][1] = '{"a": 1}'
UPDATE t SET j = '3'
UPDATE t SET j[0] = '1'
INSERT INTO t (id, s) VALUES (1, '{x}') ON CONFLICT (id) DO UPDATE SET s[5] = excluded.s[1], s[t.id] = 'y'
MERGE INTO t USING (VALUES (2, 4)) v (id, at) ON t.id = v.id WHEN MATCHED THEN UPDATE SET s[at] = 'm', e[at:at] = '{sad}'
