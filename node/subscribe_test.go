package node_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
)

// sums accumulates the changes of a relation into its rows at each height.
type sums struct {
	now map[string]int64
	at  map[int64]map[string]int64
}

func newSums() *sums { return &sums{map[string]int64{}, map[int64]map[string]int64{}} }

func (s *sums) add(row string, diff int64) {
	if s.now[row] += diff; s.now[row] == 0 {
		delete(s.now, row)
	}
}

func (s *sums) completeHeight(height int64) { s.at[height] = maps.Clone(s.now) }

// TestSubscribe follows a view over HTTP and with a cursor while rows are written and the node is
// restarted. At every height, the sum of the changes must equal the view.
func TestSubscribe(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := makeNetwork(t, func(*parameters) {})
	n.history = 100_000 // every height is compared at the end, however many a slow run makes
	n.start(t)
	c := n.connect(t)
	run(t, c, "CREATE TABLE", "CREATE TABLE sold (id bigint PRIMARY KEY, item text, n int)")
	run(t, c, "CREATE MATERIALIZED VIEW",
		"CREATE MATERIALIZED VIEW per_item AS SELECT item, sum(n) AS n FROM sold GROUP BY item")
	run(t, c, "DECLARE CURSOR", "DECLARE c CURSOR FOR SUBSCRIBE per_item")

	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	http, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer http.Close()
	followed, ended := newSums(), make(chan error, 1)
	reached := make(chan int64, 1000)
	go func() {
		from := changes.Position{Snapshot: true}
		ended <- changes.Follow(ctx, http, changes.Feed{Relation: "per_item", From: from},
			func(e *api.Changes) error {
				for _, one := range e.Changes {
					followed.add(*one.Row[0]+"="+*one.Row[1], one.Diff)
				}
				if e.Whole {
					followed.completeHeight(e.Height)
					reached <- e.Height
				}
				return nil
			})
	}()
	r := rand.New(rand.NewPCG(7, 8))
	sell(t, c, r, 0, 15)
	fetched := newSums()
	fetch(t, c, fetched)
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	n.start(t)
	c = n.connect(t)
	sell(t, c, r, 15, 30)
	last := newest(t, n)
	for h := int64(0); h < last; {
		select {
		case h = <-reached:
		case err := <-ended:
			t.Fatal(err)
		}
	}
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	for name, s := range map[string]*sums{"HTTP": followed, "a cursor": fetched} {
		if len(s.at) < 10 {
			t.Errorf("%s: only %d heights have come", name, len(s.at))
		}
		for h, got := range s.at {
			if want := viewAt(t, c, h); !maps.Equal(got, want) {
				t.Errorf("%s, height %d: the changes make %v, the view has %v", name, h, got, want)
			}
		}
	}
}

// sell inserts rows and deletes every third one again.
func sell(t *testing.T, c *pgx.Conn, r *rand.Rand, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		item, n := fmt.Sprint("i", r.IntN(5)), 1+r.IntN(9)
		run(t, c, "INSERT 0 1", "INSERT INTO sold VALUES ($1, $2, $3)", i, item, n)
		if i%3 == 2 {
			run(t, c, "DELETE 1", "DELETE FROM sold WHERE id = $1", i-1)
		}
	}
}

// fetch reads all available rows from the cursor c, a few at a time.
func fetch(t *testing.T, c *pgx.Conn, into *sums) {
	t.Helper()
	for {
		rows, _ := c.Query(t.Context(), "FETCH 7 c WITH (timeout = 0)")
		var height, diff, sum, last int64
		var item string
		_, err := pgx.ForEachRow(rows, []any{&height, &diff, &item, &sum}, func() error {
			if last != 0 && height != last {
				into.completeHeight(last)
			}
			last = height
			into.add(fmt.Sprint(item, "=", sum), diff)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if last == 0 {
			return
		}
		into.completeHeight(last) // no height has more than 7 rows
	}
}

func newest(t *testing.T, n *network) int64 {
	t.Helper()
	c, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	st, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return st.Height
}

func viewAt(t *testing.T, c *pgx.Conn, height int64) map[string]int64 {
	t.Helper()
	const ask = "SELECT item, n FROM per_item AS OF HEIGHT %d"
	rows, _ := c.Query(t.Context(), fmt.Sprintf(ask, height))
	out := map[string]int64{}
	var item string
	var n int64
	_, err := pgx.ForEachRow(rows, []any{&item, &n}, func() error {
		out[fmt.Sprint(item, "=", n)]++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}
