package nodetest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/internal/longtest"
	"weir/node/nodetest"
)

func TestLargeDefinitionsAreRefusedBeforeTheyEndTheNode(t *testing.T) {
	longtest.Require(t, "compiles definitions up to the limit of memory")
	conn, err := pgx.Connect(t.Context(), nodetest.StartSmall(t, 4).DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	c, body := &copier{conn, t}, "x"
	for range 7 {
		body = fmt.Sprintf("((%s + 1) # (%[1]s + 2))", body)
	}
	c.run("CREATE FUNCTION f(x int) RETURNS int RETURN " + body)
	create := func(i int) string {
		return fmt.Sprintf("CREATE TABLE t%d (a int PRIMARY KEY%s)", i,
			strings.Repeat(", CHECK (f(a) <> -1)", 40))
	}
	n := 0
	for ; n < 100; n++ {
		if _, err := conn.Exec(t.Context(), create(n)); err != nil {
			break
		}
	}
	c.fails(create(n), "53200", "67 MiB", "state_mib")
	c.fails("ALTER TABLE t0 ADD CHECK (a > 0)", "53200", "state_mib")
	c.fails("CREATE MATERIALIZED VIEW v AS TABLE t0", "53200", "state_mib")
	c.fails("CREATE STREAM s (a int)", "53200", "state_mib")
	c.run("INSERT INTO t0 VALUES (1)")
	c.run("DROP TABLE t0") // the last table was admitted at the limit, and has exceeded it
	c.run(create(n))
}
