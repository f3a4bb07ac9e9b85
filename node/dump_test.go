package node_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/node"
)

// TestDumpRestores checks that the output of pg_dump restores tables with their rows, views, types,
// functions and schemas, each with its owner.
func TestDumpRestores(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	psql, err := exec.LookPath("psql")
	if err != nil {
		t.Skip("psql is not installed: ", err)
	}
	dump, err := exec.LookPath("pg_dump")
	if err != nil {
		t.Skip("pg_dump is not installed: ", err)
	}
	n := makeNetwork(t, func(*parameters) {})
	n.start(t)
	t.Cleanup(func() {
		if err := n.stop(); err != nil {
			t.Error(err)
		}
	})
	n.psql(t, psql, `CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE);
		CREATE TABLE child (p int REFERENCES parent ON DELETE CASCADE, name varchar(9) NOT NULL);
		CREATE VIEW pair AS SELECT code, name FROM parent JOIN child ON p = id;
		CREATE SCHEMA other; CREATE TYPE mood AS ENUM ('sad', 'ok');
		CREATE FUNCTION twice(a int) RETURNS int RETURN a * 2;
		INSERT INTO parent VALUES (1, 'x'); INSERT INTO child VALUES (1, 'n');`)
	const look = "TABLE pair; SELECT twice(21), 'ok'::mood; \\d child"
	before := n.psql(t, psql, look)
	out, err := exec.CommandContext(t.Context(), dump, "-d", n.url()).Output()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	n.psql(t, psql, `DROP VIEW pair; DROP TABLE child; DROP TABLE parent;
		DROP SCHEMA other; DROP TYPE mood; DROP FUNCTION twice;`)
	if output := n.psql(t, psql, string(out)); strings.Contains(output, "ERROR") {
		t.Error(output)
	}
	if after := n.psql(t, psql, look); after != before || !strings.Contains(after, "REFERENCES") ||
		strings.Contains(after, "ERROR") {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func TestDumpKeepsDefinitions(t *testing.T) {
	longtest.Require(t, "dumps and restores after each statement")
	address := node.ServeWithoutConsensus(t, newestVersion)
	tester := newTester(t, address, referenceDatabase(t))
	tester.RestoreWith(restoreSchema(t, address))
	script, err := os.ReadFile("testdata/differential/dump_changes_definitions.sql")
	if err == nil {
		err = tester.RunScript(t.Context(), string(script))
	}
	if err != nil {
		t.Error(err)
	}
}

// restoreSchema returns a function that replaces the schema p by a restored dump of it.
func restoreSchema(t *testing.T, address string) func(context.Context) error {
	if _, err := exec.LookPath("pg_dump"); err != nil {
		t.Skip("pg_dump is not installed: ", err)
	}
	url := "postgres://weir@" + address + "/weir"
	return func(ctx context.Context) error {
		out, err := exec.CommandContext(ctx, "pg_dump", "-O", "-n", "p", url).Output()
		if err == nil {
			psql := exec.CommandContext(ctx, "psql", "-Xqb", "-o", os.DevNull, "-v", "ON_ERROR_STOP=1",
				"-c", "DROP SCHEMA p CASCADE", "-f", "-", url)
			psql.Stdin = bytes.NewReader(out)
			out, err = psql.CombinedOutput()
		}
		if err != nil {
			return fmt.Errorf("%w: %s", err, out[max(0, bytes.Index(out, []byte("ERROR"))):])
		}
		return nil
	}
}
