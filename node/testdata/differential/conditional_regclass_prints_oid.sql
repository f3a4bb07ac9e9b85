CREATE TABLE t (id int)
SELECT coalesce(to_regclass('missing'), 't'::regclass)::text, greatest('t'::regclass, NULL)::text
SELECT (CASE WHEN true THEN 'int4'::regtype END)::text, coalesce('t'::regclass, 't'::regclass) = 't'::regclass
