CREATE TABLE texts (n int PRIMARY KEY, t text)
INSERT INTO texts SELECT n, repeat('ab', n) || 'é' || repeat('a', n % 7) || 'c' FROM generate_series(0, 280, 2) n
CREATE TABLE patterns (n int, p text)
INSERT INTO patterns SELECT n, p FROM unnest(ARRAY[1, 15, 16, 31, 32, 33, 63, 64, 65, 128, 255]) n, unnest(ARRAY['%' || repeat('a_', n) || 'é%', '%' || repeat('_b', n) || '_aac', repeat('a%', n) || 'c', '%' || repeat('_', 2 * n + 1) || 'c%', '%' || repeat('ab', n) || '_a_c%', '%' || repeat('\a_', n) || 'é\c%', '%' || repeat('a_', n) || '%' || repeat('_b', n / 2) || '_c', '%' || repeat('A_', n) || 'É%']) p
SELECT p.n, md5(p), count(*), sum(t.n) FROM patterns p JOIN texts t ON t LIKE p GROUP BY 1, 2
SELECT p.n, md5(p), count(*), sum(t.n) FROM patterns p JOIN texts t ON t ILIKE p GROUP BY 1, 2
