CREATE TABLE f (s text PRIMARY KEY)
INSERT INTO f VALUES ('HH24:Mi:Ss'), ('Yyyy-Mm-Dd'), ('tmMonth tmday'), ('FMTMMonth'), ('TMFMDD'), ('FmDD fmdd'), ('DDSP DDthSP'), ('mONTH MOnth MonTH dAY Dy dY'), ('Of of tzh Tzm'), ('Monday Idea'), ('FMFMDD'), ('Ff3 ff3 y,yyy Y,yyy')
CREATE TABLE r AS SELECT s, to_char(timestamp '2024-02-09 07:05:03.25', s) a, to_char(timestamptz '2024-02-09 07:05:03+00', s) b FROM f
SELECT * FROM r ORDER BY s
SELECT to_date('2024 Mm 09', 'YYYY Mm DD'), to_date('2024 march', 'YYYY tmmonth'), to_timestamp('2024 03 09', 'YYYY Mm DD')
