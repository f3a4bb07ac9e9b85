INSERT INTO kinds VALUES
  (2, -32768, 9223372036854775807, -123456789.012, 0.00000000000000000001, 0.1, 1e-300, false,
   'Zürich "x"', '\x00ff10', '1969-12-31', '23:59:59.999', '00:00:00.000001',
   '1969-12-31 23:59:59.999', '0001-01-01 00:00:00.000001', '2026-03-29 02:30:00.123456+02',
   '1 year 2 mons -3 days 04:05:06.789', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11',
   '{"a": [1, 2.50, null]}', '{a,NULL,"b c"}', '{1.50,-0.01}'),
  (3, 0, 0, 0, 1e20, 'NaN', '-Infinity', true, '', '', '9999-12-31', '00:00', '12:00',
   '2999-01-01', '2026-01-01', '1900-01-01 00:00+00', '0', NULL, '"text"', '{}', '{}');
INSERT INTO kinds (id) VALUES (4), (5), (6);
UPDATE kinds SET price = 0.128 WHERE id = 4;
UPDATE kinds SET id = 7 WHERE id = 5;
DELETE FROM kinds WHERE id = 6;

INSERT INTO notes (shop, id, n, body) VALUES (1, 1, 0, 'truncated'), (1, 2, 0, 'truncated');
TRUNCATE notes;
-- These values are large enough to be stored out of line, so that the updates omit them.
INSERT INTO notes SELECT 1, 2, 0, repeat('b', 2100), repeat('r', 2100)::bytea,
  jsonb_build_object('k', repeat('d', 2100)), ARRAY[repeat('t', 2100)], array_fill(7, '{600}'),
  array_fill('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::uuid, '{140}');
UPDATE notes SET n = 1;
INSERT INTO notes (shop, id, n, body) VALUES (2, 1, 0, 'deleted'), (2, 2, 0, 'moved');
UPDATE notes SET n = 2, raw = '\x01' WHERE shop = 1;
UPDATE notes SET n = 3 WHERE shop = 1;
DELETE FROM notes WHERE shop = 2 AND id = 1;
UPDATE notes SET shop = 3 WHERE shop = 2;
