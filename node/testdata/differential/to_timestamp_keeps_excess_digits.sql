SELECT i, to_timestamp('2018-11-02 12:34:59.956789', 'YYYY-MM-DD HH24:MI:SS.FF' || i) FROM generate_series(1, 6) i
SELECT i, to_char(i * interval '1 month', 'RM') FROM generate_series(-13, 13) i
SET timezone = 'Asia/Tokyo'
SELECT to_timestamp('1998-11-02 12:34:56.25', 'YYYY-MM-DD HH24:MI:SS.FF1')
RESET timezone
