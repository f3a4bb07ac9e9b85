CREATE TABLE zone (z text PRIMARY KEY)
CREATE TABLE moment (t timestamp PRIMARY KEY)
CREATE FUNCTION abbreviations() RETURNS text[] RETURN string_to_array('EAT SAST WAT ACT AKDT AKST ART ARST BOT BRA BRST BRT COT CDT CLST CLT CST EDT EGST EGT EST FNT FNST GFT GYT MDT MST NDT NFT NST PET PDT PMDT PMST PST PYST PYT UYST UYT VET WGST WGT DAVT DDUT MAWT AFT ALMT ALMST AMST AMT ANAST ANAT AZST AZT BDT BNT BORT BTT CCT GEST GET HKT ICT IDT IRKST IRKT IRT IST JAYT JST KDT KGST KGT KRAST KRAT KST LKT MAGST MAGT MMT MYT NOVST NOVT NPT OMSST OMST PETST PETT PHT PKT PKST SGT TJT TMT ULAST ULAT UZST UZT VLAST VLAT XJT YAKST YAKT YEKST YEKT ADT AST AZOST AZOT FKST FKT ACSST ACDT ACST ACWST AESST AEDT AEST AWSST AWST CADT CAST LHDT LHST LIGT NZT SADT WADT WAST WDT GMT UCT UT UTC Z ZULU BST BDST CEST CET CETDST EEST EET EETDST FET MEST MESZ MET METDST MEZ MSD MSK VOLT WET WETDST CXT IOT MUT MUST MVT RET SCT TFT CHADT CHAST CHUT CKT EASST EAST FJST FJT GALT GAMT GILT HST KOST LINT MART MHT MPT NUT NZDT NZST PGT PONT PWT TAHT TKT TOT TRUT TVT VUT WAKT WFT YAPT', ' ')
INSERT INTO moment VALUES ('1975-07-01'), ('1995-01-15'), ('2005-07-01 12:30'), ('2011-03-27 02:30'), ('2012-07-01'), ('2014-10-26 01:30'), ('2024-02-29 02:30'), ('2024-03-01 02:30'), ('2024-03-10 02:30'), ('2024-11-03 01:30')
SELECT z, t, t AT TIME ZONE z, (t AT TIME ZONE 'UTC') AT TIME ZONE z, date_trunc('month', t AT TIME ZONE 'UTC', z) FROM unnest(abbreviations()) z, moment
SELECT z, t, (t || ' ' || z)::timestamptz, (t || ' ' || z)::timetz, (t || ' ' || z)::time, (t || ' ' || z)::date FROM unnest(abbreviations()) z, moment
SELECT z, make_timestamptz(2012, 7, 1, 0, 0, 0, z), make_timestamptz(2011, 3, 27, 2, 30, 0, z) FROM unnest(abbreviations()) z
INSERT INTO zone VALUES ('GMT+2'), ('UTC-03:30'), ('utc+5:45:10'), ('CET-1CEST'), ('AAA5BBB3'), ('Etc/Nowhere-3'), ('msk+1')
SELECT z, t, (t || ' ' || z)::timestamptz, make_timestamptz(2012, 7, 1, 0, 0, 0, z) FROM zone, moment
INSERT INTO zone VALUES ('CET-1CEST,M3.5.0,M10.5.0/3'), ('<+03>-3'), ('A3B,J60,J300/1:30'), ('A3B,59,300'), ('A-10B,M10.1.0,M4.1.0/3'), ('UTC +3'), ('5'), ('+16'), ('-2:5')
SELECT z, t, t AT TIME ZONE z, (t AT TIME ZONE 'UTC') AT TIME ZONE z, date_trunc('month', t AT TIME ZONE 'UTC', z) FROM zone, moment
CREATE VIEW local_times AS SELECT t, t AT TIME ZONE 'MSK' AS a, ('2020-01-01 ' || t::time || ' GMT+2')::timestamptz AS b FROM moment
SELECT * FROM local_times
SELECT timestamptz 'Fri May 01 12:00:00 GMT+02:00 2026', timestamptz '2026-05-01 12:00 SGT', timestamp '2026-05-01 12:00 MSK', '{2026-05-01 12:00 MSK}'::timestamptz[]
SELECT time '12:00 MSK', timetz '12:00 MSK', timetz '12:00 GMT+2', time '12:00 Etc/GMT+2', timetz '2026-07-01 12:00 Europe/Berlin', time '2026-07-01 12:00 Europe/Berlin'
SELECT time '12:00 Europe/Berlin'
SELECT timetz '12:00 CET-1CEST'
SELECT timetz '12:00 EASST' #refused
SELECT timestamptz '2026-05-01 12:00 GMT+0200'
SELECT timestamptz '2026-05-01 12:00 XYZ'
SELECT timestamptz '2026-05-01 12:00 Europe/Nowhere'
SELECT timestamptz '2026-05-01 12:00 MSK +03'
SELECT now() AT TIME ZONE 'GMT+168'
SELECT now() AT TIME ZONE 'A3B,J0,J300'
SELECT now() AT TIME ZONE ''
SELECT timestamp '2026-01-01' AT TIME ZONE 'EST5EDT,0/0,J365/25' #refused
SELECT timestamptz 'infinity' AT TIME ZONE 'MSK', date_trunc('day', timestamptz '-infinity', 'GMT+2')
SELECT make_timestamptz(2026, 1, 1, 0, 0, 0, '+0530'), make_timestamptz(2026, 1, 1, 0, 0, 0, '-08')
SELECT make_timestamptz(2026, 1, 1, 0, 0, 0, '5')
SELECT make_timestamptz(2026, 1, 1, 0, 0, 0, '+16')
SET timezone = 'MSK'
SET timezone = 'AAA3BBB,J60,300/1'
SELECT t, t::timestamptz, t::timestamptz::text FROM moment
CREATE TABLE stamped (id int PRIMARY KEY, at timestamptz, CHECK (at AT TIME ZONE 'SGT' > '2000-01-01'))
INSERT INTO stamped VALUES (1, '2024-07-01 12:00'), (2, '2024-07-01 12:00 MSK')
INSERT INTO stamped VALUES (3, '1999-12-31 23:00 SGT')
SELECT * FROM stamped
SELECT * FROM local_times
RESET timezone
SELECT abbrev, utc_offset, is_dst FROM pg_timezone_abbrevs WHERE abbrev IN ('CEST', 'CET', 'MSK', 'NZDT', 'Z') ORDER BY abbrev
SELECT count(*) FROM pg_timezone_abbrevs
