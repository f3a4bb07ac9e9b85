-- Names of types.
SELECT n, to_regtype(n)::text FROM unnest(ARRAY['INT', 'Mood', '"mood"', '"Mood"', 'public.MOOD', '"public"."mood"', 'other."Odd Mood"', '"Odd Mood"', '"text"', '"integer"', '"int4"[]', 'pg_catalog.int4', ' int [] ', 'int[3][4]', 'integer ARRAY', '_int4', 'varchar(10)', 'character varying(3)[]', 'double  precision', 'float', 'float(10)', 'decimal(8, 2)', 'timestamp(3) with time zone', 'timestamp', 'time', 'timetz', 'char', '"char"', 'name', 'oid[]', 'xml', 'bit[]', 'nope']) WITH ORDINALITY u (n, i) ORDER BY i
SELECT 'int'::regtype, 'int'::regtype::text, 'text'::regtype::oid, 23::regtype::oid, 0::regtype, '25'::regtype, 999999::regtype, to_regtype('bool')
-- Relations, schemas and roles as names and as OIDs.
SELECT 'child'::regclass, 'child'::regclass::text, to_regclass('other."Odd Table"'), to_regclass('nope'), 'PUBLIC'::regnamespace, current_user::regrole, to_regrole('nobody')
SELECT relname FROM pg_class WHERE oid::regclass = 'child'::regclass OR oid::regclass IN ('parent'::regclass, to_regclass('counts')) ORDER BY 1
SELECT c.relname FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid::regclass WHERE i.indexrelid::regclass::text = 'child_a' AND c.oid::regclass::oid = c.oid
SELECT 'child_pkey'::regclass, 'public.child_a'::regclass
SELECT 'nope'::regclass
SELECT rolname FROM pg_roles WHERE oid = current_user::regrole::oid
-- Functions.
SELECT 'twice'::regproc, 'twice(INT4)'::regprocedure, 'other.mixed(text, timestamptz, int8[])'::regprocedure, 'nothing()'::regprocedure::oid::regproc, to_regproc('mixed'), to_regproc('sum'), to_regprocedure('twice(text)'), 0::regproc
SELECT oid::regprocedure, oidvectortypes(proargtypes), proargtypes[0], proargnames FROM pg_proc WHERE proname IN ('twice', 'mixed', 'nothing') ORDER BY proname
SELECT typname, typinput, typlen, i.oid::regprocedure, o.oid::regprocedure, r.oid::regprocedure, s.oid::regprocedure FROM pg_type t JOIN pg_proc i ON i.oid = t.typinput JOIN pg_proc o ON t.typoutput = o.oid JOIN pg_proc r ON r.oid = typreceive::oid JOIN pg_proc s ON s.oid = typsend WHERE typname IN ('bool', 'int8', '_text', 'varchar', 'numeric', 'date', 'timestamptz', 'jsonb', 'uuid', 'inet', 'polygon', 'name', 'char', 'oid', 'mood', 'record') ORDER BY 1
SELECT typinput = 'pg_catalog.array_in'::regproc, typinput = 'array_in(cstring,oid,integer)'::regprocedure, typinput::text, typreceive <> 0 FROM pg_type WHERE typname IN ('int4', '_int4') ORDER BY typname
SELECT DISTINCT p.prokind FROM pg_aggregate a JOIN pg_proc p ON p.oid = a.aggfnoid WHERE p.proname = 'sum'
-- Keys and indexes.
SELECT conname, conindid::regclass, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'child'::regclass ORDER BY 1
SELECT indkey, indkey[0], indoption[0], indoption[1], 4 = ANY (indkey), information_schema._pg_index_position(indexrelid, 3::int2) FROM pg_index WHERE indexrelid = 'child_a'::regclass
SELECT indkey::int2[] FROM pg_index WHERE indexrelid = 'child_a'::regclass
SELECT (k).n, (k).x FROM (SELECT information_schema._pg_expandarray(indkey) AS k FROM pg_index WHERE indexrelid = 'child_a'::regclass) s ORDER BY 1
SELECT k.*, pg_get_indexdef(indexrelid, k.n, false) FROM pg_index, information_schema._pg_expandarray(indkey) k WHERE indexrelid = 'child_a'::regclass ORDER BY n
-- Other functions and relations.
SELECT * FROM pg_get_keywords() k WHERE k.word <> 'system_user' ORDER BY word
SELECT * FROM pg_timezone_names WHERE name IN ('Europe/Berlin', 'Australia/Sydney', 'Asia/Kolkata', 'UTC') ORDER BY name
SELECT attname, information_schema._pg_char_max_length(information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a.*, t.*)), information_schema._pg_char_octet_length(atttypid, atttypmod), information_schema._pg_numeric_precision(atttypid, atttypmod), information_schema._pg_numeric_precision_radix(atttypid, atttypmod), information_schema._pg_numeric_scale(atttypid, atttypmod), information_schema._pg_datetime_precision(atttypid, atttypmod) FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 'child'::regclass AND attnum > 0 ORDER BY attnum
SELECT pg_relation_is_updatable('counts', true), pg_relation_is_updatable(oid::regclass, false) FROM pg_class WHERE relname = 'child'
SELECT pg_sequence_last_value('used'), pg_sequence_last_value('unused'::regclass), (SELECT last_value FROM pg_sequences WHERE sequencename = 'used')
SELECT pg_identify_object(tableoid, oid, 0)::text FROM pg_class WHERE relname IN ('child', 'child_a', 'counts', 'used', 'Odd Table') ORDER BY relname
SELECT 'pg_type WHERE typinput = 0, information_schema._pg_expandarray(x)'
-- Npgsql classifies types by their receive functions, and then loads composite types and enums.
SELECT n.nspname, t.typname, t.kind, e.typname, CASE WHEN ep.proname = 'array_recv' THEN 'a' ELSE e.typtype END FROM (SELECT y.typnamespace, y.typname, CASE WHEN p.proname = 'array_recv' THEN 'a' ELSE y.typtype END AS kind, CASE WHEN p.proname = 'array_recv' THEN y.typelem WHEN y.typtype = 'r' THEN rngsubtype WHEN y.typtype = 'm' THEN (SELECT rngtypid FROM pg_range WHERE rngmultitypid = y.oid) WHEN y.typtype = 'd' THEN y.typbasetype END AS element FROM pg_type y LEFT JOIN pg_class c ON c.oid = y.typrelid LEFT JOIN pg_proc p ON p.oid = y.typreceive LEFT JOIN pg_range ON rngtypid = y.oid) t LEFT JOIN pg_type e ON e.oid = element LEFT JOIN pg_proc ep ON ep.oid = e.typreceive JOIN pg_namespace n ON n.oid = t.typnamespace WHERE t.typname IN ('int4', '_int4', '_varchar', 'mood', 'record', 'oidvector', '_oid') ORDER BY 2
SELECT typname, enumlabel FROM pg_enum JOIN pg_type ON pg_type.oid = enumtypid ORDER BY typname, enumsortorder
-- sqlx looks up the types and the nullability of a statement's columns.
SELECT oid::regtype::text, typtype, typcategory, typelem, typbasetype FROM pg_catalog.pg_type WHERE oid = 'Mood'::text::regtype::oid
-- PostgREST reads settings, columns, relationships and functions as arrays of rows.
SELECT r.rolname, coalesce(array_agg(row(s.name, s.setting)) FILTER (WHERE s.name = 'max_index_keys'), '{}') FROM pg_roles r, pg_settings s WHERE r.oid = current_user::regrole::oid AND has_parameter_privilege(current_user::regrole::oid, s.name, 'set') GROUP BY 1
WITH cols AS (SELECT DISTINCT attrelid, array_agg(row(attname::text, col_description(attrelid, attnum), NOT attnotnull, format_type(atttypid, NULL::int), information_schema._pg_char_max_length(atttypid, atttypmod), pg_get_expr(adbin, adrelid), coalesce(e.labels, '{}')) ORDER BY attnum) AS list FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) LEFT JOIN (SELECT enumtypid, array_agg(enumlabel::text ORDER BY enumsortorder) AS labels FROM pg_enum GROUP BY 1) e ON enumtypid = atttypid WHERE attnum > 0 GROUP BY 1) SELECT relname::text, coalesce(list, '{}') FROM pg_class c LEFT JOIN cols ON attrelid = c.oid AND relkind = 'r' WHERE relname IN ('parent', 'child', 'counts') ORDER BY 1
SELECT conname::text, k.pairs FROM pg_constraint JOIN LATERAL (SELECT array_agg(row(a.attname::text, b.attname::text) ORDER BY i) AS pairs, jsonb_agg(a.attname ORDER BY i) AS names FROM unnest(conkey, confkey) WITH ORDINALITY u (col, ref, i) JOIN pg_attribute a ON a.attrelid = conrelid AND a.attnum = col JOIN pg_attribute b ON b.attrelid = confrelid AND b.attnum = ref) k ON true WHERE contype = 'f' AND connamespace::regnamespace::text <> 'pg_catalog' ORDER BY 1
SELECT proname::text, array_agg((coalesce(name, ''), type::regtype::text, CASE type WHEN 'bit'::regtype THEN 1 WHEN 'character[]'::regtype THEN 2 END, i <= pronargs - pronargdefaults, coalesce(mode = 'v', false)) ORDER BY i) FROM pg_proc p, unnest(proargnames, proargtypes, proargmodes) WITH ORDINALITY u (name, type, mode, i) WHERE proname IN ('twice', 'mixed') AND prorettype <> 'trigger'::regtype AND has_function_privilege(p.oid, 'execute') GROUP BY 1 ORDER BY 1
-- EXPLAIN EXECUTE fails as EXECUTE does.
EXPLAIN EXECUTE missing
-- Sizes, encodings and positions.
SELECT n, pg_size_pretty(n), pg_size_pretty(-n), pg_size_pretty(n + 0.5) FROM unnest(ARRAY[0, 1, 10239, 10240, 10751, 10752, 5242880, 10485247, 10485248, 10736893951, 10736893952, 10994579406847, 10994579406848, 11258449312612351, 11258449312612352, 9223372036854775807, NULL]) n ORDER BY 1
SELECT pg_size_pretty(1e30), pg_size_pretty(sum(a)) FROM parent
SELECT s, pg_size_bytes(s) FROM unnest(ARRAY['1', ' 1.5 kB ', '-.5gb', '1.PB', '+1e3 MB', '1E-2TB', '2.5 bytes', '-2.5', NULL]) s ORDER BY 2
SELECT pg_size_bytes('1 AB')
SELECT pg_size_bytes('kB')
SELECT pg_size_bytes('1e')
SELECT pg_size_bytes('9000 PB')
SELECT pg_column_size(1), pg_column_size(1::int8), pg_column_size(true), pg_column_size(now()), pg_column_size('äb'::text), pg_column_size('\x0102'::bytea), pg_column_size('glad'::mood), pg_column_size(NULL::int)
SELECT n, pg_column_size(n::numeric) FROM unnest(ARRAY['0', '1', '-12345', '10000', '1.5', '0.00001', '100000000.00', '10000.0001', '123456789.123456789']) n ORDER BY n::numeric
SELECT pg_relation_size('child'), pg_relation_size('child', 'fsm'), pg_relation_size(999999), pg_relation_size('other."Odd Table"'), pg_indexes_size(quote_ident('other') || '."Odd Table"'), pg_relation_size('pg_tables')
SELECT n, pg_encoding_to_char(n), pg_char_to_encoding(pg_encoding_to_char(n)) FROM generate_series(-1, 42) n ORDER BY 1
SELECT pg_char_to_encoding('utf-8'), pg_char_to_encoding('Windows1252'), pg_char_to_encoding('iso-8859-15'), pg_encoding_to_char(NULL), pg_char_to_encoding(NULL)
SELECT pg_wal_lsn_diff('16/B374D848', '0/ff'), '1/0'::pg_lsn - '0/1', pg_current_wal_lsn() - '0/0' >= 0
-- Functions that once returned a constant or their argument.
SELECT format_type(987654, NULL), format_type(0, NULL), format_type(NULL, NULL), pg_get_userbyid(987654), pg_collation_is_visible(950), pg_operator_is_visible(987654), pg_tablespace_location(1663)
SELECT pg_typeof('word'), pg_typeof(NULL), pg_typeof('a'::varchar), pg_typeof('{a}'::varchar(3)[]), pg_typeof('{glad}'::mood[]), pg_typeof('odd'::other."Odd Mood"), pg_typeof('{a}'::char(2)[]), pg_typeof('{}'::json[]), pg_typeof(now()::timestamp(6))
SELECT 'mood[]'::regtype, to_regtype('_mood'), typname, typinput, typlen, typelem::regtype FROM pg_type WHERE oid = (SELECT typarray FROM pg_type WHERE typname = 'mood')
SELECT relname, pg_relation_is_publishable(oid), pg_partition_root(oid) FROM pg_class WHERE relname IN ('child', 'child_a', 'used') ORDER BY 1
SELECT count(*) FROM (SELECT pg_partition_ancestors('child'::regclass)) s
SELECT has_schema_privilege('other', 'CREATE'), has_schema_privilege('pg_catalog', 'usage'), has_schema_privilege(987654::oid, 'usage'), has_database_privilege(current_database(), 'CREATE'), has_sequence_privilege('used', 'USAGE'), has_type_privilege('mood', 'USAGE')
SELECT name, setting, unit, vartype, context FROM pg_show_all_settings() WHERE name IN ('block_size', 'statement_timeout', 'track_activity_query_size', 'row_security', 'IntervalStyle') ORDER BY lower(name)
