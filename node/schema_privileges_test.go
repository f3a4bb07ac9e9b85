package node_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/node/nodetest"
)

func TestRevokedUsageLocksARoleOut(t *testing.T) {
	n := newAdministered(t)
	n.exec(t, `CREATE SCHEMA hr; CREATE TABLE hr.pay (id int PRIMARY KEY); CREATE STREAM hr.s (n int);
		INSERT INTO hr.pay VALUES (1); GRANT ALL ON hr.pay, hr.s TO alice, bob`)
	alice := nodetest.Connect(t, roleDSN("alice", n.pg))
	bob := nodetest.Connect(t, roleDSN("bob", n.pg))
	const ask = "SELECT has_schema_privilege('hr', 'USAGE')"
	expectOutcome(t, alice, "TABLE hr.pay", "SELECT 1 [[1]]")
	expectOutcome(t, alice, ask, "SELECT 1 [[t]]")
	n.exec(t, "REVOKE USAGE ON SCHEMA hr FROM alice")
	for _, text := range []string{
		"TABLE hr.pay", "SELECT * FROM hr.pay WHERE id = 1", "COPY hr.pay TO STDOUT", "TABLE hr.s",
		"INSERT INTO hr.pay VALUES (2)", "INSERT INTO hr.s VALUES (2)", "UPDATE hr.pay SET id = 3",
		"SUBSCRIBE hr.pay",
	} {
		expectOutcome(t, alice, text, "42501")
	}
	expectOutcome(t, alice, ask, "SELECT 1 [[f]]")
	expectOutcome(t, bob, "TABLE hr.pay", "SELECT 1 [[1]]")
	n.exec(t, "REVOKE USAGE ON SCHEMA hr FROM PUBLIC; GRANT USAGE ON SCHEMA hr TO alice")
	expectOutcome(t, alice, "TABLE hr.pay", "SELECT 1 [[1]]")
	expectOutcome(t, alice, ask, "SELECT 1 [[t]]")
	expectOutcome(t, bob, "TABLE hr.pay", "42501")
	expectOutcome(t, bob, ask, "SELECT 1 [[f]]")
	expectOutcome(t, bob, "SELECT nspacl::text FROM pg_namespace WHERE nspname = 'hr'",
		"SELECT 1 [[{weir=UC/weir,alice=U/weir}]]")
}

func TestDumpRestoresUsageDefaultsAndCallers(t *testing.T) {
	run := func(program string, args ...string) string {
		out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", program, err, out)
		}
		return string(out)
	}
	const definer = "() SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN END';"
	from, to := newAdministered(t), newAdministered(t)
	from.exec(t, `CREATE SCHEMA closed; REVOKE USAGE ON SCHEMA closed FROM PUBLIC;
		GRANT USAGE ON SCHEMA closed TO bob;
		CREATE SCHEMA excepting; REVOKE USAGE ON SCHEMA excepting, public FROM alice;
		GRANT CREATE ON SCHEMA excepting TO alice;
		CREATE PROCEDURE usual`+definer+` GRANT EXECUTE ON PROCEDURE usual TO bob;
		CREATE PROCEDURE opened`+definer+` GRANT EXECUTE ON PROCEDURE opened TO PUBLIC;
		CREATE PROCEDURE shut`+definer+` REVOKE EXECUTE ON PROCEDURE shut FROM PUBLIC;
		ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT ON TABLES TO alice;
		ALTER DEFAULT PRIVILEGES IN SCHEMA closed GRANT USAGE ON SEQUENCES TO bob;
		ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
		ALTER DEFAULT PRIVILEGES REVOKE USAGE ON SCHEMAS FROM PUBLIC`)
	file := filepath.Join(t.TempDir(), "dump")
	run("pg_dump", "--file", file, from.url())
	run("psql", "-XqvON_ERROR_STOP=1", "-f", file, to.url())
	describe := func(n *administered) string {
		return run("psql", "-XAt", "-c", `\ddp`, "-c", `SELECT nspname,
			CASE WHEN nspname <> 'public' THEN nspacl END, has_schema_privilege('alice', oid, 'USAGE'),
			has_schema_privilege('bob', oid, 'USAGE') FROM pg_namespace ORDER BY 1`,
			"-c", `SELECT proname, proacl, has_function_privilege('alice', oid, 'EXECUTE') FROM pg_proc
			WHERE prosecdef ORDER BY 1`, n.url())
	}
	before, after := describe(from), describe(to)
	if before != after {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
	for _, want := range []string{
		"weir|closed|sequence|bob=U/weir\n", "weir||function|weir=X/weir\n", "alice=ar/weir",
		"closed|{weir=UC/weir,bob=U/weir}|f|t\n", "public||f|t\n",
		"excepting|{weir=UC/weir,=U/weir,alice=C/weir}|f|t\n", "shut|{weir=X/weir}|f\n",
		"opened|{=X/weir,weir=X/weir}|t\n", "usual|{weir=X/weir,bob=X/weir}|t\n",
	} {
		if !strings.Contains(after, want) {
			t.Errorf("%q is missing from:\n%s", want, after)
		}
	}
}
