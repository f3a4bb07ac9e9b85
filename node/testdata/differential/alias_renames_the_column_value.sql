SELECT *, e, e.value FROM jsonb_array_elements('[1]') e
SELECT to_jsonb(s) FROM (SELECT * FROM json_array_elements_text('[1]') e) s
SELECT *, e::text FROM jsonb_array_elements('[1]') WITH ORDINALITY e
SELECT value FROM jsonb_array_elements('[1]')
SELECT value FROM jsonb_array_elements('[1]') AS value
