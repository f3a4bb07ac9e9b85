package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/node/session"
	"weir/protocol"
)

// testnet/programs compares what DO blocks over the catalogs do with PostgreSQL.
func TestWhatCannotUseTheCatalogs(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (a int)", "CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t",
		"CREATE FUNCTION f() RETURNS bigint LANGUAGE plpgsql AS "+
			"'BEGIN RETURN (SELECT count(*) FROM pg_am); END'")
	const begin = "DO $$ BEGIN PERFORM FROM pg_class; INSERT INTO t VALUES (1); "
	for text, want := range map[string]string{
		"SELECT f()":                       "system catalogs and session functions in a routine",
		"SELECT f() FROM pg_class":         "a statement that calls a routine cannot use",
		begin + "EXECUTE 'COMMIT'; END $$": "not supported in a DO block",
		begin + "PERFORM FROM v; END $$":   "does not show the changes of this transaction",
		begin + "COMMIT; END $$":           "invalid transaction termination",
		begin + "LOOP END LOOP; END $$":    "exceeds the fixed limit",
	} {
		if _, err := n.try(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
	if got := n.run("SELECT count(*) FROM t"); got != "0" {
		t.Errorf("failed blocks have left %s rows", got)
	}
}

func TestStepsOfADoBlockInTheSession(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	const overhead = 10 // an iteration takes two steps, and a PERFORM one
	block := func(more string) string {
		return fmt.Sprintf("DO $$ BEGIN %s FOR i IN 1..%d LOOP END LOOP; END $$",
			"PERFORM FROM pg_am; PERFORM 1;"+more, (session.MaxDoSteps-overhead)/2)
	}
	n.run(block(""))
	if _, err := n.try(block("PERFORM 1;")); viewSQLState(err) != "54000" {
		t.Errorf("above the limit: %v", err)
	}
}
