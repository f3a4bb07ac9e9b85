package node_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
	"weir/node/nodetest"
	"weir/stream/sql/parse"
	"weir/testnet/sqldiff"
)

var tenantSeeds = flag.Uint64("sqldiff.tenants", 6, "the programs of TestTenantsEqualPostgres")

func TestTenantsEqualPostgres(t *testing.T) {
	reference, address := referenceDatabase(t), node.ServeWithoutConsensus(t, withCustomers)
	owners := [2]*pgconn.PgConn{
		nodetest.Connect(t, roleDSN("weir", address)), nodetest.Connect(t, reference),
	}
	_, _ = outcomeOf(t, owners[1], "CREATE USER "+sqldiff.TenantRole) // another test may have done so
	var tester sqldiff.SessionTester
	for seed := range *tenantSeeds {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			err := tester.RunTenants(t.Context(), seed, owners, [2]*pgconn.PgConn{
				nodetest.Connect(t, roleDSN(sqldiff.TenantRole, address)),
				nodetest.Connect(t, reference+" user="+sqldiff.TenantRole),
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	t.Logf("%d statements compared", tester.Statements)
}

func TestCustomSettingsFailClearly(t *testing.T) {
	address := node.ServeWithoutConsensus(t, withCustomers)
	owner := nodetest.Connect(t, roleDSN("weir", address))
	alice := nodetest.Connect(t, roleDSN("alice", address))
	expectOutcome(t, owner, `CREATE TABLE doc (id int PRIMARY KEY, org int); CREATE STREAM s (org int);
		INSERT INTO doc VALUES (1, 1), (2, 2); GRANT ALL ON doc TO alice; GRANT INSERT ON s TO alice;
		ALTER TABLE doc ENABLE ROW LEVEL SECURITY; ALTER TABLE s ENABLE ROW LEVEL SECURITY;
		CREATE POLICY p ON s USING (org = current_setting('app.org')::int);
		CREATE POLICY p ON doc USING (org = current_setting('app.org')::int)`, "CREATE POLICY []")
	for _, text := range []string{
		"CREATE POLICY q ON doc USING (current_setting('timezone') = 'UTC')",
		"CREATE POLICY q ON doc USING (current_setting('app.' || id) = '')",
		"CREATE MATERIALIZED VIEW v AS SELECT current_setting('app.org') FROM doc",
		"CREATE MATERIALIZED VIEW v AS SELECT current_subject() FROM doc",
		"CREATE STREAM t (who text CHECK (who = current_subject()))",
	} {
		expectOutcome(t, owner, text, "0A000")
	}
	expectOutcome(t, owner, "CREATE INDEX ON doc ((id || current_subject()))", "42P17")
	expectOutcome(t, owner, "SELECT qual FROM pg_policies WHERE tablename = 'doc'",
		"SELECT 1 [[(org = current_setting('app.org')::integer)]]")
	long := func(n int) string {
		return "SET app.org = '" + strings.Repeat("0", n-1) + "1'; UPDATE doc SET id = id"
	}
	many := func(n int) string {
		var set, read string
		for i := range n {
			set += fmt.Sprintf("SET a.s%d = ''; ", i)
			read += fmt.Sprintf(" || current_setting('a.s%d')", i)
		}
		return set + "DELETE FROM doc WHERE 'x' = ''" + read
	}
	for _, c := range [][2]string{
		{"TABLE doc", "42704"},
		{"INSERT INTO doc VALUES (3, 1)", "42704"},
		{"SET STATEMENT app.org = '2', timezone = 'CET' FOR UPDATE doc SET id = 2", "UPDATE 1 []"},
		{"SET STATEMENT timezone = 'CET', app.org = '2' FOR TABLE doc", "SELECT 1 [[2 2]]"},
		{"SET app.org = 'x'; TABLE doc", "22P02"},
		{"SET app.org = 1; PREPARE p AS TABLE doc; EXECUTE p", "SELECT 1 [[1 1]]"},
		{"SET app.org = 2; EXECUTE p", "SELECT 1 [[2 2]]"},
		{"SELECT set_config('app.org', '1', false), id FROM doc", "0A000"},
		{"INSERT INTO s VALUES (2)", "0A000"},
		{"CREATE TEMP TABLE ids AS SELECT 7 AS id", "SELECT 1 []"},
		{"INSERT INTO doc SELECT id, 2 FROM ids", "INSERT 0 1 []"},
		{long(parse.MaxCustomSettingBytes), "UPDATE 1 []"},
		{long(parse.MaxCustomSettingBytes + 1), "54000"},
		{"SET app.org = 1", "SET []"},
		{many(parse.MaxCustomSettings - 1), "DELETE 0 []"}, // and app.org
		{many(parse.MaxCustomSettings), "54000"},
	} {
		expectOutcome(t, alice, c[0], c[1])
	}
	expectOutcome(t, alice, "CREATE FUNCTION public.current_subject() RETURNS text LANGUAGE sql "+
		"IMMUTABLE RETURN 'x'; SELECT current_subject()", "SELECT 1 [[x]]")
	expectOutcome(t, owner, "CREATE POLICY q ON doc USING (current_subject() = 'x')", "42725")
	expectOutcome(t, owner, "CREATE POLICY q ON doc USING (pg_catalog.current_subject() = 'x')",
		"CREATE POLICY []")
}

func TestRoutinesChooseTheTenant(t *testing.T) {
	address := node.ServeWithoutConsensus(t, withCustomers)
	owner := nodetest.Connect(t, roleDSN("weir", address))
	alice := nodetest.Connect(t, roleDSN("alice", address))
	expectOutcome(t, owner, `CREATE TABLE doc (id int PRIMARY KEY, org int);
		CREATE TABLE home (org int); INSERT INTO home VALUES (1); INSERT INTO doc VALUES (1, 1), (2, 2);
		CREATE TABLE visit (n int); ALTER TABLE doc ENABLE ROW LEVEL SECURITY;
		CREATE POLICY p ON doc USING (org = current_setting('app.org')::int);
		CREATE FUNCTION enter() RETURNS bool LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
			PERFORM set_config('app.org', org::text, false) FROM home;
			INSERT INTO visit VALUES (1); RETURN true; END $$;
		CREATE FUNCTION stray() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			PERFORM set_config('app.org', NEW.org::text, true); RETURN NEW; END $$;
		CREATE TRIGGER stray BEFORE INSERT ON doc FOR EACH ROW EXECUTE FUNCTION stray();
		GRANT EXECUTE ON FUNCTION enter, stray TO alice; GRANT ALL ON doc TO alice`, "GRANT []")
	expectOutcome(t, alice, "SELECT enter()", "SELECT 1 [[t]]")
	expectOutcome(t, alice, "TABLE doc", "SELECT 1 [[1 1]]")
	expectOutcome(t, alice, "INSERT INTO doc VALUES (3, 2)", "0A000") // the policy has read app.org

	// The later statements carry the value, so validators must find the same one.
	expectOutcome(t, alice, "BEGIN; SELECT enter(); DELETE FROM doc", "DELETE 1 []")
	expectOutcome(t, owner, "UPDATE home SET org = 2", "UPDATE 1 []")
	expectOutcome(t, alice, "COMMIT", "40001")
}
