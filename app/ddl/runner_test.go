package ddl_test

import (
	"strings"
	"testing"

	"weir/testnet/abcisim"
)

// network starts a network and executes statements on it.
func network(t *testing.T, statements string, args ...string) *abcisim.Script {
	x := abcisim.NewScript(t, args...)
	x.MustExec(statements)
	return x
}

func expectValue(x *abcisim.Script, query, want string) {
	x.T().Helper()
	if got := strings.TrimSpace(x.Query(query)); got != want {
		x.T().Errorf("%s: got %s, want %s", query, got, want)
	}
}

func TestViewKeepsItsRowsInTheTransactionThatRebuildsIt(t *testing.T) {
	x := network(t, `CREATE TABLE t AS SELECT generate_series(1, 1100) i;
		CREATE MATERIALIZED VIEW v AS TABLE t`)
	x.ExpectResults("ok", x.SignSQL(`ALTER MATERIALIZED VIEW v SUSPEND;
		ALTER MATERIALIZED VIEW v RESUME; CREATE TABLE c AS SELECT count(*) FROM v`))
	expectValue(x, "TABLE c", "1100")
}
