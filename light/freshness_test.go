package light

import (
	"fmt"
	"testing"
)

func TestLinearizableReadSeesTheLastWrite(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int)")
	n := w.light(t, w.root, w.url)
	n.sessions.Freshness = freshness{n.Follower}
	for i := 1; i <= 3; i++ {
		w.run(t, "INSERT INTO t VALUES (1)")
		if err := n.sessions.CheckFresh(t.Context(), 0, true); err != nil {
			t.Fatal(err)
		}
		if got, err := n.ask(t, "SELECT count(*) FROM t"); got != fmt.Sprint(i, " ; ") {
			t.Fatalf("after %d rows: %q, %v", i, got, err)
		}
	}
}
