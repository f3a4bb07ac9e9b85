package nodetest_test

import (
	"fmt"
	"testing"

	"weir/app/auth"
	"weir/node/nodetest"
)

// Validators reproduce the random values and the clock readings that a transaction has seen.
func TestTransactionCommitsItsVolatileValues(t *testing.T) {
	for _, version := range []uint32{4, 5} {
		n := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = version })
		c, other := connectTo(t, n), connectTo(t, n)
		c.run(`CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz
			DEFAULT clock_timestamp(), n int)`, "CREATE TABLE elsewhere (n int)", "BEGIN")
		shown := c.outcomeOf("WITH w AS (INSERT INTO t (n) VALUES (1) RETURNING id, at) TABLE w")
		other.run("INSERT INTO elsewhere VALUES (1)") // takes a block
		c.ask("true", "SELECT (clock_timestamp() > now())::text")
		c.run("INSERT INTO t (id, n) VALUES (NULL, 2)", "INSERT INTO t (id, n) VALUES (NULL, 3)")
		seen := c.outcomeOf("SELECT at FROM t ORDER BY n")
		other.run("INSERT INTO elsewhere VALUES (2)")
		c.run("COMMIT")
		c.outcome(shown, "SELECT id, at FROM t WHERE n = 1")
		c.outcome(seen, "SELECT at FROM t ORDER BY n")
		c.ask(fmt.Sprint(version >= 5), "SELECT (max(at) > min(at))::text FROM t")
		c.ask(map[uint32]string{4: "now()", 5: "clock_timestamp()"}[version],
			"SELECT column_default FROM information_schema.columns WHERE column_name = 'at' "+
				"AND table_name = 't'")
	}
}
