SELECT to_char(i, 'Y,YYY YYYY YYY YY Y MM DD DDD WW W Q CC HH HH24 MI SS MS US FF1 FF2 FF4 SSSS') FROM (VALUES (interval '-1 year -2 mons -3 days -04:05:06.007'), ('-20 days'), ('1 year 2 mons 3 days 04:05:06.007')) v(i)
SELECT to_char(interval '-1 year -2 mons -3 days -04:05:06.007', 'FMDD FMMM FMHH24 FMYYYY DDth')
SELECT to_char(interval '1 year', 'IYYY') #refused
SELECT to_char(timestamp '2024-01-01 00:00:00.007', 'FMMS FMUS FMFF3'), to_char(interval '0.007 s', 'FMMS')
SET TIME ZONE 'Europe/Berlin'
SELECT to_char(t, 'HH24 TZ FMMS IYYY') FROM (VALUES (timestamptz '2024-07-01 00:00:00.007Z'), ('infinity')) v(t)
