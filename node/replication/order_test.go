package replication_test

import (
	"testing"

	"weir/node/replication"
	"weir/stream/catalog"
)

// Rows 2 and 3 swap their values, row 4 takes that of row 5, and row 5 that of the deleted row 6.
// The limits on held changes are just enough, or one byte short.
func TestUniqueValuesAreGivenUpBeforeTheyAreTaken(t *testing.T) {
	const message = 20 // the size of each insert and update
	const ordered = "D t K 6 -\nD t K 2 -\nU t N 3 b\nU t N 5 f\nU t N 4 e\n" +
		"I t N 2 c\nI t N 0 x\nI t N 1 d"
	for _, c := range []struct {
		inserts, updates int
		want             string
	}{
		{message + 1, 3*message + 1, ordered},
		{message, 3*message + 1, ordered},
		{message + 1, 3 * message, "D t K 5 -\nD t K 6 -\nD t K 2 -\nU t N 3 b\nU t N 4 e\n" +
			"I t N 2 c\nI t N 0 x\nI t N 1 d\nI t N 5 f"},
	} {
		t.Run("", func(t *testing.T) {
			replication.SetHeldLimits(t, c.inserts, c.updates)
			n := newNetwork(t, "CREATE TABLE t (id bigint PRIMARY KEY, v text)")
			n.Block(t, "", change(1, 2, "b"), change(1, 3, "c"), change(1, 4, "d"), change(1, 5, "e"),
				change(1, 6, "f"))
			conn := n.connect(t, "ann")
			ask(t, conn, "CREATE PUBLICATION p FOR TABLE t")
			ask(t, conn, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
			n.Block(t, "", change(1, 0, "x"), change(1, 1, "d"), change(-1, 2, "b"), change(1, 2, "c"),
				change(-1, 3, "c"), change(1, 3, "b"), change(-1, 4, "d"), change(1, 4, "e"),
				change(-1, 5, "e"), change(1, 5, "f"), change(-1, 6, "f"))
			for height := range int64(3) { // the test network has no DDL for constraints
				state, err := n.At(t.Context(), height+1)
				if err != nil {
					t.Fatal(err)
				}
				state.Catalog().Lookup("t").Uniques = []catalog.Unique{{ID: 99, Columns: []int{1}}}
			}
			expect(t, follow(t, conn, "s", "0/0", "p").transaction(t),
				"B 3 xid 3\nR public.t d id*:20 v:25\n"+c.want+"\nC 3")
		})
	}
}
