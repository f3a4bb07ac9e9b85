-- Queries like those of pgAdmin.
SET DateStyle=ISO; SET client_min_messages=notice; SELECT set_config('bytea_output','hex',false) FROM pg_show_all_settings() WHERE name = 'bytea_output'; SET client_encoding='utf-8'; SELECT 1
SELECT db.datallowconn, pg_encoding_to_char(db.encoding), has_database_privilege(db.oid, 'CREATE'), datistemplate FROM pg_catalog.pg_database db WHERE db.datname = current_database()
SELECT gss_authenticated, encrypted FROM pg_catalog.pg_stat_gssapi WHERE pid = pg_backend_pid()
SELECT roles.rolname, CASE WHEN 'pg_signal_backend'=ANY(ARRAY(WITH RECURSIVE cte AS (SELECT pg_roles.oid,pg_roles.rolname FROM pg_catalog.pg_roles WHERE pg_roles.oid = roles.oid UNION ALL SELECT m.roleid,pgr.rolname FROM cte cte_1 JOIN pg_catalog.pg_auth_members m ON m.member = cte_1.oid JOIN pg_catalog.pg_roles pgr ON pgr.oid = m.roleid) SELECT rolname  FROM cte)) THEN True ELSE False END as can_signal_backend FROM pg_catalog.pg_roles as roles WHERE rolname = current_user
SELECT CASE WHEN usesuper AND pg_catalog.pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE FALSE END FROM pg_catalog.pg_user WHERE usename=current_user
SELECT DISTINCT ta.spcname FROM pg_catalog.pg_database db LEFT OUTER JOIN pg_catalog.pg_tablespace ta ON db.dattablespace = ta.oid LEFT OUTER JOIN pg_catalog.pg_shdescription descr ON (db.oid=descr.objoid AND descr.classoid='pg_database'::regclass) WHERE db.oid > 16383::OID OR db.datname IN ('postgres', 'edb')
SELECT 'a', pg_catalog.row_to_json(t) FROM (SELECT (SELECT count(*) FROM pg_catalog.pg_stat_activity WHERE state = 'active') AS "Active") t UNION ALL SELECT 'b', pg_catalog.row_to_json(t) FROM (SELECT (SELECT sum(xact_commit) + sum(xact_rollback) > 0 FROM pg_catalog.pg_stat_database) AS "Transactions") t ORDER BY 1
SELECT state, wait_event_type || ': ' || wait_event, array_to_string(pg_catalog.pg_blocking_pids(pid), ', '), pg_catalog.to_char(xact_start, 'YYYY-MM-DD HH24:MI:SS TZ') > '2', backend_type FROM pg_catalog.pg_stat_activity WHERE pid = pg_backend_pid()
SELECT relation::regclass, classid::regclass FROM pg_catalog.pg_locks l LEFT OUTER JOIN pg_catalog.pg_database d ON (l.database = d.oid) WHERE NOT granted
SELECT nspname, pg_catalog.has_schema_privilege(nsp.oid, 'CREATE'), pg_catalog.has_schema_privilege(nsp.oid, 'USAGE') FROM pg_catalog.pg_namespace nsp WHERE nspname NOT LIKE E'pg\\_%' AND nspname <> 'information_schema' ORDER BY 1
-- Queries like those of DBeaver.
SELECT count(*) FROM (SELECT db.oid, db.* FROM pg_catalog.pg_database db WHERE datname = current_database()) d
SELECT name, setting FROM pg_catalog.pg_settings WHERE name = 'standard_conforming_strings'
SELECT string_agg(word, ',') LIKE '%abort%' FROM pg_catalog.pg_get_keywords() WHERE word <> ALL ('{a,abs}'::text[])
SELECT t.typname, c.relkind, format_type(nullif(t.typbasetype, 0), t.typtypmod), d.description FROM pg_catalog.pg_type t LEFT OUTER JOIN pg_catalog.pg_type et ON et.oid = t.typelem LEFT OUTER JOIN pg_catalog.pg_class c ON c.oid = t.typrelid LEFT OUTER JOIN pg_catalog.pg_description d ON t.oid = d.objoid WHERE t.typname LIKE '%mood' ORDER BY t.typname COLLATE "C"
SELECT c.relname, pg_catalog.pg_total_relation_size(c.oid) >= pg_catalog.pg_relation_size(c.oid), pg_catalog.pg_get_partkeydef(c.oid) FROM pg_class c WHERE c.relnamespace = 2200 AND c.relkind = 'r' ORDER BY 1
SELECT pg_database_size(db.oid) > 0, pg_size_pretty(pg_database_size(datname)) ~ '^\d+ (bytes|kB|MB)$' FROM pg_database db WHERE datname = current_database()
-- Queries like those of monitoring agents.
SELECT pg_postmaster_start_time() <= clock_timestamp() + interval '1 min', pg_last_xact_replay_timestamp(), current_setting('max_connections')::int > 0, current_setting('block_size')
SELECT max(age(datfrozenxid)) < 1000000, max(mxid_age(datminmxid)) < 1000000, max(age(now(), now())) FROM pg_database
SELECT archived_count, failed_count, last_archived_time FROM pg_stat_archiver
SELECT relname, indexrelname FROM pg_stat_user_indexes WHERE relname = 'child' ORDER BY 2
SELECT pg_total_relation_size(quote_ident(schemaname) || '.' || quote_ident(tablename)) >= 0 FROM pg_tables WHERE schemaname = 'other'
