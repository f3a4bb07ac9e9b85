package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/node/nodetest"
	"weir/stream/streamtest/postgres"
)

// TestSubscription subscribes a real PostgreSQL to a table and a view, using CREATE SUBSCRIPTION
// without options. The existing rows are copied and later changes are streamed.
func TestSubscription(t *testing.T) {
	pg := postgres.Start(t)
	n := newNetwork(t)
	c := n.connect(t)
	const table = "CREATE TABLE stock (item text PRIMARY KEY, pieces numeric(9,2), at timestamptz)"
	run(t, c, "CREATE TABLE", table)
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE MATERIALIZED VIEW total AS "+
			"SELECT at IS NULL AS open, count(*) AS items FROM stock GROUP BY 1")
	run(t, c, "INSERT 0 2", "INSERT INTO stock VALUES ('nut', 3, NULL), ('washer', 4, NULL)")
	run(t, c, "CREATE PUBLICATION", "CREATE PUBLICATION shop FOR TABLE stock, total")
	host, port, _ := strings.Cut(n.pg, ":")
	for _, text := range []string{
		table, "CREATE TABLE total (open boolean PRIMARY KEY, items bigint)",
		fmt.Sprintf(`CREATE SUBSCRIPTION shop CONNECTION 'host=%s port=%s user=weir dbname=weir'
			PUBLICATION shop`, host, port),
	} {
		if _, err := pg.Exec(t.Context(), text).ReadAll(); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	wait := func(text, want string) {
		t.Helper()
		got := ""
		for range 400 {
			if got, _ = nodetest.Answer(t, pg, text); got == want {
				return
			}
			time.Sleep(50 * time.Millisecond)
		}
		t.Fatalf("the subscriber has %s, want %s", got, want)
	}
	run(t, c, "INSERT 0 2",
		"INSERT INTO stock VALUES ('nail', 1.5, '2026-01-02 03:04:05Z'), ('screw', 2, NULL)")
	wait("SELECT srsubstate FROM pg_subscription_rel", "r;r") // both tables are ready
	run(t, c, "UPDATE 1", "UPDATE stock SET pieces = 7 WHERE item = 'nail'")
	run(t, c, "DELETE 1", "DELETE FROM stock WHERE item = 'nut'")
	wait("SELECT * FROM stock ORDER BY item",
		"nail|7.00|2026-01-02 03:04:05+00;screw|2.00|;washer|4.00|")
	wait("SELECT * FROM total ORDER BY open", "f|1;t|2")
}
