package migrate_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestUsageDefaultsAndCallersFollowTheFolder(t *testing.T) {
	n := start(t)
	const base = `CREATE SCHEMA shop; CREATE TABLE shop.t (n int); CREATE TABLE shop.u (n int);
		CREATE PROCEDURE shop.p() SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN END';`
	const defaults = "ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT ON TABLES TO alice;"
	for _, c := range []struct{ more, want string }{
		{"", "t f f t"},
		{"REVOKE USAGE ON SCHEMA shop FROM alice", "f f f t"},
		{"REVOKE USAGE ON SCHEMA shop FROM PUBLIC; GRANT USAGE ON SCHEMA shop TO alice", "t f f t"},
		{"REVOKE USAGE ON SCHEMA shop FROM PUBLIC", "f f f t"},
		{"GRANT USAGE ON SCHEMA shop TO alice", "t f f t"},
		{defaults, "t t t t"},
		{defaults + "REVOKE SELECT ON shop.u FROM alice", "t t f t"},
		{"REVOKE EXECUTE ON PROCEDURE shop.p FROM PUBLIC", "t f f f"},
		{"GRANT EXECUTE ON PROCEDURE shop.p TO PUBLIC", "t f f t"},
		{"", "t f f t"},
		{"REVOKE EXECUTE ON PROCEDURE shop.p FROM PUBLIC", "t f f f"},
		{"", "t f f t"},
	} {
		n.apply(application(base + c.more))
		got := lines(n.query(`SELECT concat_ws(' ', has_schema_privilege('alice', 'shop', 'USAGE'),
			has_table_privilege('alice', 'shop.t', 'SELECT'),
			has_table_privilege('alice', 'shop.u', 'SELECT'),
			has_function_privilege('alice', 'shop.p()', 'EXECUTE'))`).Rows)
		if strings.Join(got, "") != c.want {
			t.Errorf("%s: got %v, want %s", c.more, got, c.want)
		}
		if c.more == "" {
			n.gives("SELECT prosecdef AND NOT has_function_privilege('public', oid, 'EXECUTE') "+
				"FROM pg_proc WHERE proname = 'p'", "t")
		}
		if p := n.plan(application(n.pull()...)); len(p.Statements) > 0 {
			t.Errorf("%s: the pulled definitions differ: %+v", c.more, p.Statements)
		}
	}
	_, err := n.client.Plan(t.Context(),
		application(base+"ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO alice"))
	refused(t, err, "0A000", "own schemas")
}

func TestPlanListsWhatPublicReadsAndCalls(t *testing.T) {
	const definer = "() RETURNS int LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN RETURN 1; END';"
	n, a := start(t), application(`CREATE TABLE closed (a int); GRANT SELECT ON closed TO alice;
		CREATE TABLE part (id serial, a int, b int); GRANT SELECT (b), UPDATE ON part TO PUBLIC;
		GRANT SELECT ON SEQUENCE part_id_seq TO PUBLIC; CREATE TYPE mood AS ENUM ('ok');
		CREATE FUNCTION plain(int) RETURNS int RETURN 1;
		CREATE FUNCTION withheld() RETURNS int RETURN 1; REVOKE ALL ON FUNCTION withheld FROM PUBLIC;
		CREATE FUNCTION own`+definer+`CREATE FUNCTION lent`+definer+`
		GRANT EXECUTE ON FUNCTION lent TO PUBLIC;
		CREATE SCHEMA open; ALTER DEFAULT PRIVILEGES IN SCHEMA open GRANT SELECT ON TABLES TO PUBLIC;
		CREATE VIEW open.v AS TABLE closed;
		CREATE SCHEMA shut; REVOKE USAGE ON SCHEMA shut FROM PUBLIC;
		CREATE FUNCTION shut.f() RETURNS int RETURN 1`)
	const want = "[{open.v SELECT [] false} {public.part SELECT [b] false} " +
		"{public.part_id_seq SELECT [] false} {public.lent() EXECUTE [] true} " +
		"{public.plain(integer) EXECUTE [] false}]"
	for range 2 { // also without a difference
		if got := fmt.Sprint(n.plan(a).Public); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		n.apply(a)
	}
}
