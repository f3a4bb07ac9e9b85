SELECT (1, NULL::int) IN ((1, NULL::int), (SELECT ROW(2, 2))), (2, 2) NOT IN ((1, 1), (SELECT ROW(2, 2)))
