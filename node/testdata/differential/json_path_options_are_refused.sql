CREATE TABLE doc (j jsonb PRIMARY KEY)
INSERT INTO doc VALUES ('"2017-03-10"'), ('"2017-3-1"'), ('"12:34:56"'), ('"12:34:56.789"'), ('"12:34:56+3"'), ('"12:34:56 +3:10"'), ('"09:34:56+00"'), ('"12:34:56.5-05:30"'), ('"2017-03-10 12:34:56"'), ('"2017-03-10T12:34:56"'), ('"2017-03-10t12:34:56"'), ('"2017-03-10 00:00:00"'), ('"2017-03-10 12:34:56+3"'), ('"2017-03-10T12:34:56.123456-03:10"'), ('"2017-03-10T12:34:56Z"'), ('"2017-03-09 21:00:00-03"'), ('"2017-02-30"'), ('"2017-03-10 "'), ('" 2017-03-10"'), ('"24:00:00"'), ('"12:34"'), ('"12:34:56+16"'), ('"1000000-01-01"'), ('"0001-01-01 00:00:00+5"'), ('""'), ('"x"'), ('1'), ('null'), ('["2017-03-10", "12:00:00"]')
SELECT j, jsonb_path_query_array(j, '$.datetime()', silent => true), jsonb_path_query_array(j, 'strict $.datetime().type()', '{}', true), j @? '$.datetime()' FROM doc
SELECT a.j, b.j, jsonb_path_match_tz(a.j, '$.datetime() < $b.datetime()', jsonb_build_object('b', b.j)), jsonb_path_match_tz(a.j, '$.datetime() == $b.datetime()', jsonb_build_object('b', b.j)), jsonb_path_match_tz(a.j, '$.datetime() >= $b.datetime()', jsonb_build_object('b', b.j)) FROM doc a, doc b
SET timezone = 'GMT-3'
SELECT a.j, b.j, jsonb_path_match_tz(a.j, '$.datetime() < $b.datetime()', jsonb_build_object('b', b.j)), jsonb_path_match_tz(a.j, '$.datetime() == $b.datetime()', jsonb_build_object('b', b.j)), jsonb_path_match_tz(a.j, '$.datetime() >= $b.datetime()', jsonb_build_object('b', b.j)) FROM doc a, doc b
CREATE VIEW early AS SELECT j, q, jsonb_path_exists_tz(j, '$ ? (@.datetime() == "2017-03-10".datetime())') FROM doc, jsonb_path_query_tz(j, '$.datetime() ? (@ <= "2017-03-10".datetime())', silent => true) q
SELECT * FROM early
SET timezone = 'America/New_York'
SELECT * FROM early
SELECT j, jsonb_path_query_tz(j, '$ ? (@.datetime() < "2017-03-10".datetime())'), jsonb_path_query_first_tz(j, '$ ? (@.datetime() < "2017-03-10".datetime())'), jsonb_path_query_array_tz(j, path => '$ ? (@.datetime() > "2017-03-10".datetime())') FROM doc
SELECT jsonb_path_match_tz('"12:00:00"', '$.datetime() < "12:00:00+01".datetime()') #refused
RESET timezone
SELECT * FROM early
SELECT jsonb_path_match('"2017-03-10"', '$.datetime() < "2017-03-10 12:00:00+01".datetime()', silent => true)
SELECT jsonb_path_query('"10-03-2017"', '$.datetime("dd-mm-yyyy")')
SELECT jsonb_path_query('"10-03-2017 12:34"', '$.datetime("dd-mm-yyyy")')
SELECT jsonb_path_query('"10-03-2017"', '$.datetime("dd-mm-yyyy HH24:MI")')
SELECT jsonb_path_query('"10/03/2017"', '$.datetime("dd-mm-yyyy")')
SELECT jsonb_path_query('"10-03-2017 12:34 +05:20"', '$.datetime("dd-mm-yyyy HH24:MI TZH:TZM")')
SELECT jsonb_path_query('"10-03-2017 12:34 -05"', '$.datetime("dd-mm-yyyy HH24:MI TZH")')
SELECT jsonb_path_query('"12:34 -05:20"', '$.datetime("HH24:MI TZH:TZM")')
SELECT jsonb_path_query('"10-03-2017T12:34:56"', '$.datetime("dd-mm-yyyy\"T\"HH24:MI:SS")')
SELECT jsonb_path_query('"10-03-2017t12:34:56"', '$.datetime("dd-mm-yyyy\"T\"HH24:MI:SS")')
SELECT jsonb_path_query('"10-03-2017T12"', '$.datetime("dd-mm-yyyyTHH24")')
SELECT jsonb_path_query('"2017 +3"', '$.datetime("yyyy TZH")')
SELECT jsonb_path_query('"+3"', '$.datetime("TZH")')
SELECT jsonb_path_query('"1"', '$.datetime("")')
SELECT jsonb_path_query('"12:34 UTC"', '$.datetime("HH24:MI TZ")')
SELECT jsonb_path_query('"12:34 +17"', '$.datetime("HH24:MI TZH")')
SELECT jsonb_path_query('"30 Feb 2017"', '$.datetime("DD Mon YYYY")')
SELECT jsonb_path_query('"15 Mar 44 BC 11 PM"', '$.datetime("DD Mon YYYY BC HH12 AM")')
SELECT jsonb_path_query('"20170310"', '$.datetime("YYYYMMDD")')
SELECT jsonb_path_query('"2017-12-31 23:59:59.96"', '$.datetime("YYYY-MM-DD HH24:MI:SS.FF1")')
SELECT jsonb_path_query('"1997-12-31 23:59:59.25 +01"', '$.datetime("YYYY-MM-DD HH24:MI:SS.FF1 TZH")')
SELECT jsonb_path_query('"23:59:59.96"', '$.datetime("HH24:MI:SS.FF1")')
SELECT jsonb_path_query('"2017-10-5"', '$.datetime("IYYY-IW-ID")')
SELECT jsonb_path_query('""', '$.datetime("YYYY")')
SELECT jsonb_path_query('"1"', '$.datetime("x")', silent => true)
SELECT jsonb_path_query('"2017-03-10"', '$.datetime().datetime()')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime() == null')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime() != $')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime() starts with "2"')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime().size()')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime().double()')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime()[0]')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime().**')
SELECT jsonb_path_query('"2017-03-10"', 'strict $.datetime().a')
SELECT jsonb_path_query('"2017-03-10"', '-$.datetime()')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime(1)')
SELECT jsonb_path_query('"2017-03-10"', '$.datetime().keyvalue()')
SELECT jsonb_path_query('"x"', '$.datetime()')
SELECT * FROM jsonb_path_query('{"a": 1}', 'strict $.b', silent => true)
SELECT jsonb_path_query(path => '$.a + $x', vars => '{"x": 2}', target => '{"a": 1}')
SELECT jsonb_path_query('1', '$', quiet => true)
SELECT jsonb_path_query('[1]', '$[0]'::jsonpath), jsonb_path_exists('1', CAST('$.a' AS jsonpath)), '1'::jsonb @? '$'::jsonpath, '1'::jsonb @@ jsonpath '$ > 0'
