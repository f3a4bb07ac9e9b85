package light

import (
	"fmt"
	"strings"
	"testing"
)

func TestGroupsWithoutFailedRowsAreVerified(t *testing.T) {
	w := newWorld(t)
	const other = "SELECT eur FROM owed WHERE customer = 'b'"
	w.run(t, "CREATE TABLE invoice (customer text, amount text)",
		`CREATE MATERIALIZED VIEW owed AS
			SELECT customer, sum(amount::int) AS eur FROM invoice GROUP BY 1`,
		"CREATE MATERIALIZED VIEW healthy AS "+other, "GRANT SELECT ON invoice, owed, healthy TO PUBLIC",
		"INSERT INTO invoice VALUES ('a', '1'), ('a', 'x'), ('b', '5')")
	expect := func(n *lightNode, query, want string) {
		t.Helper()
		if got := fmt.Sprint(n.ask(t, query)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	expect(n, other, "5 ;")
	expect(n, "SELECT eur FROM owed WHERE customer = 'a'", "left out 1 row")

	w.run(t, "REVOKE SELECT ON invoice FROM PUBLIC")
	w.token = w.stranger(t)
	n = w.light(t, w.root, w.url)
	n.reach(t, w)
	expect(n, other, "left out 1 row") // it cannot see whose row has failed
	expect(n, "TABLE healthy", "5 ;")
}
