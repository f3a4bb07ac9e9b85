package light

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"weir/node/subscribe"
	"weir/stream/sql"
)

func TestQueriesAndFeedsFollowCorrections(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int) WITH (corrections = true)", "INSERT INTO s VALUES (1), (2), (3)",
		"DELETE FROM s WHERE n = 1")
	n, began := w.light(t, w.root, w.url), w.height(t)
	w.run(t, "INSERT INTO s VALUES (4), (5)", "DELETE FROM s WHERE n IN (2, 4)")
	n.reach(t, w)
	if got, err := n.ask(t, "SELECT sum(n) FROM s"); got != "8 ; " {
		t.Errorf("the sum is %q, %v", got, err)
	}
	state, err := n.At(t.Context(), began)
	if err != nil {
		t.Fatal(err)
	}
	q, err := sql.Query("SELECT n * 10 FROM s", state.Catalog(), sql.Options{})
	if err != nil {
		t.Fatal(err)
	}
	w.run(t, "INSERT INTO s VALUES (6)")
	f, err := feedSource{n.Light}.Open(t.Context(), subscribe.Request{
		Query: q.Plan, Catalog: state.Catalog(), After: began, Snapshot: true, UpTo: w.height(t),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows := map[int64]int64{}
	for {
		p, err := f.Next(t.Context())
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		for i := range p.Rows.Len {
			v := p.Rows.Row(i)[0].I
			if rows[v] += p.Rows.Weight(i); rows[v] == 0 {
				delete(rows, v)
			}
		}
	}
	if got, want := fmt.Sprint(rows), "map[30:1 50:1 60:1]"; got != want {
		t.Errorf("the feed adds up to %s, want %s", got, want)
	}
}
