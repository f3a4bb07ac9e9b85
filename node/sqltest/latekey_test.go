package sqltest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/streamtest/postgres"

	"github.com/jackc/pgx/v5/pgconn"
)

// TestSubscriptionLateKey subscribes a real PostgreSQL to a table that has an enum column and whose
// primary key was added last, as in a dump. It covers key updates, TRUNCATE and ALTER TABLE.
func TestSubscriptionLateKey(t *testing.T) {
	pg := postgres.Start(t)
	n := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest })
	c, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	do := func(c *pgconn.PgConn, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if _, err := c.Exec(t.Context(), text).ReadAll(); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		}
	}
	tables := []string{
		"CREATE TYPE state AS ENUM ('new', 'paid')", "CREATE TABLE orders (id int, s state)",
	}
	const key = "ALTER TABLE ONLY orders ADD CONSTRAINT orders_pkey PRIMARY KEY (id)"
	do(c, append(tables, "INSERT INTO orders VALUES (1, 'new'), (2, 'paid'), (3, NULL)", key,
		"CREATE PUBLICATION shop FOR TABLE orders")...)
	host, port, _ := strings.Cut(n.PG, ":")
	do(pg, append(tables, key, fmt.Sprintf("CREATE SUBSCRIPTION shop CONNECTION "+
		"'host=%s port=%s user=weir dbname=weir' PUBLICATION shop", host, port))...)
	wait := func(want string) {
		t.Helper()
		got := ""
		for range 600 {
			if got, _ = nodetest.Answer(t, pg, "SELECT * FROM orders ORDER BY id"); got == want {
				return
			}
			time.Sleep(50 * time.Millisecond)
		}
		t.Fatalf("the subscriber has %s, want %s", got, want)
	}
	wait("1|new;2|paid;3|")
	do(c, "UPDATE orders SET id = 4 - id")
	wait("1|;2|paid;3|new")
	do(c, "UPDATE orders SET s = 'paid' WHERE id = 3", "DELETE FROM orders WHERE id = 1",
		"ALTER TABLE orders ADD COLUMN n int")
	do(pg, "ALTER TABLE orders ADD COLUMN n int")
	do(c, "INSERT INTO orders VALUES (5, 'new', 7)")
	wait("2|paid|;3|paid|;5|new|7")
	do(c, "TRUNCATE orders", "INSERT INTO orders VALUES (2, 'new', 8)")
	wait("2|new|8")
}
