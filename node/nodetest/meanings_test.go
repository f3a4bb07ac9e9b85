package nodetest_test

import (
	"testing"

	"weir/protocol"
)

func TestLiteralsAndFunctionsEqualPostgres(t *testing.T) {
	startWirePair(t).query(
		"SELECT N'a ', n'a ' = 'a', N'a ' || 'b', length(N'a '), N'it''s'::text",
		"CREATE TABLE t (id int, town varchar(9) DEFAULT N'Hof ', note text, a text[], v interval)",
		"INSERT INTO t VALUES (1, N'Ulm ', N'x ', '{{a,b,c},{d,e,f}}', '-3 hours')",
		"INSERT INTO t VALUES (2, N'Aue ', N'y ', '{{a,b},{c,d}}', '37 hours')",
		"INSERT INTO t (id, a, v) VALUES (3, '{a,b}', '-14 hours')",
		"SELECT id, town, note, to_char(v, 'AM p.m. HH12') FROM t ORDER BY id",
		"SELECT id FROM t WHERE town IN (N'Ulm  ', N'Hof') ORDER BY id",
		"SELECT jsonb_object(a) FROM t WHERE id = 1",
		"SELECT jsonb_object(a) FROM t WHERE id > 1 ORDER BY id",
		"SELECT jsonb_object('{{{a,b}}}')", "SELECT jsonb_object(a, a) FROM t WHERE id = 2",
		"SELECT json_object(a, a) FROM t WHERE id = 2", "SELECT width_bucket(7, '{{1,5},{6,9}}'::int[])",
		"SELECT width_bucket('b'::text, a) FROM t WHERE id = 3",
		"SELECT '{}'::jsonb - a FROM t WHERE id = 2", "SELECT '{}'::jsonb #- a FROM t WHERE id = 2",
		"SELECT jsonb_set('{}', a, '1') FROM t WHERE id = 2",
		"SELECT jsonb_set_lax('{}', a, '1') FROM t WHERE id = 2",
		"SELECT jsonb_insert('{}', a, '1') FROM t WHERE id = 2",
		`SELECT jsonb_set('{"a": {}}', a, '1') FROM t WHERE id = 3`)
}

func TestUnknownNamesEqualPostgres(t *testing.T) {
	startWirePair(t).query(
		"COMMENT ON SEQUENCE nothing IS 'x'", "COMMENT ON SCHEMA nothing IS 'x'",
		"COMMENT ON ROLE nothing IS 'x'",
		"COMMENT ON EXTENSION nothing IS 'x'", "COMMENT ON PUBLICATION nothing IS 'x'",
		"COMMENT ON SERVER nothing IS 'x'", "COMMENT ON LANGUAGE nothing IS 'x'",
		"CREATE TABLE t (id serial)", "COMMENT ON POLICY nothing ON t IS 'x'",
		"COMMENT ON SEQUENCE t IS 'x'", "COMMENT ON SEQUENCE t_id_seq IS 'counts'",
		"SELECT obj_description('t_id_seq'::regclass, 'pg_class') AS c", "SELECT nextval('t_id_seq')",
		"SET timezon = 'UTC'", "RESET timezon", "SELECT set_config('timezon', 'UTC', false)",
		"SELECT current_setting('timezon')", "SELECT current_setting('timezon', true)",
		"SELECT current_setting(n) FROM (VALUES ('timezon')) v (n)",
		"SELECT current_setting(n) FROM (VALUES ('block_size'), ('bytea_output')) v (n)",
		"SET shared_buffers = '1GB'", "SET max_wal_size = '1GB'", "SET enable_seqscan = off",
		"SHOW enable_seqscan", "SET enable_seqscan = nothing", "SET work_mem = nothing",
		"SET work_mem = '1.5MB'", "SET client_min_messages = nothing", "SET synchronous_commit = local")
}

func TestSessionsRefuseOtherMeanings(t *testing.T) {
	for _, version := range []uint32{4, protocol.Newest} {
		n := startViewNet(t, version)
		n.run("CREATE TABLE t (c char(4))")
		for _, statement := range []string{
			"CREATE TABLE a AS SELECT coalesce(c, 'z') FROM t",
			"CREATE MATERIALIZED VIEW a AS SELECT coalesce(c, 'z') FROM t",
			"CREATE TABLE a (c bpchar)", `ALTER TABLE t ADD d "char"`, "CREATE DOMAIN d AS oid",
			"CREATE FUNCTION f(p char(2)[]) RETURNS int LANGUAGE sql RETURN 1",
			`SELECT c COLLATE "C" FROM t`, "SELECT '10'::varbit::int", "SELECT INTERVAL '5' MINUTES",
		} {
			n.refuses(statement, "0A000", "not supported")
		}
		n.run("CREATE MATERIALIZED VIEW a AS SELECT coalesce(c, 'z')::char(4) FROM t")
		n.run("CREATE VIEW b AS SELECT coalesce(c, 'z') FROM t")
		n.run(`SELECT c FROM t ORDER BY c COLLATE "C"`)
		n.run("COMMENT ON SCHEMA public IS 'x'; COMMENT ON EXTENSION plpgsql IS 'x'")
		n.refuses("SET weir.linearizble = on", "42704", "unrecognized")
	}
}
