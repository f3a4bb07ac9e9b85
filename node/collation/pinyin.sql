-- Writes pinyin.txt: psql -XAtf pinyin.sql > pinyin.txt, with a server that has ICU 72 (CLDR 42).
SELECT string_agg(c, '' ORDER BY place)
FROM (
  SELECT chr(n) AS c, row_number() OVER (ORDER BY chr(n) COLLATE "zh-x-icu") - 1 AS place
  FROM generate_series(x'3400'::int, x'9FFF'::int) n
  WHERE n NOT BETWEEN x'4DC0'::int AND x'4DFF'::int
) t
GROUP BY place / 80 ORDER BY place / 80;
