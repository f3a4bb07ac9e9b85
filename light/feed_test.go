package light

import (
	"errors"
	"io"
	"testing"
	"time"

	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/sql"
)

func TestFeedDoesNotSkipExpiredRows(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int) WITH (retention = '1 ms')", "CREATE TABLE t (n int)")
	before := w.height(t)
	w.run(t, "INSERT INTO s VALUES (1), (2)")
	after := w.height(t)
	for expired := false; !expired; expired = w.honest(t, "SELECT count(*) FROM s") == "0 ; " {
		time.Sleep(10 * time.Millisecond)
		w.run(t, "INSERT INTO t VALUES (1)")
	}
	follow := func(from int64) error {
		n := w.light(t, w.root, w.url)
		n.reach(t, w)
		state, err := n.At(t.Context(), from)
		if err != nil {
			return err
		}
		q, err := sql.Query("SELECT n FROM s", state.Catalog(), sql.Options{})
		if err != nil {
			return err
		}
		f, err := feedSource{n.Light}.Open(t.Context(), subscribe.Request{
			Query: q.Plan, Catalog: state.Catalog(), After: from, UpTo: w.height(t),
		})
		for err == nil {
			_, err = f.Next(t.Context())
		}
		return err
	}
	w.run(t, "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
	err := follow(before)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "55000" {
		t.Errorf("with undelivered rows: %v", err)
	}
	if err := follow(after); !errors.Is(err, io.EOF) {
		t.Errorf("without undelivered rows: %v", err)
	}
}

func TestExpiredStreamKeepsItsNextOffset(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int) WITH (retention = '1 ms')", "CREATE TABLE t (n int)",
		"CREATE STREAM empty (n int)", "INSERT INTO s VALUES (1), (2)")
	for w.honest(t, "SELECT count(*) FROM s") != "0 ; " {
		w.run(t, "INSERT INTO t VALUES (1)")
	}
	n, id := w.light(t, w.root, w.url), w.relation(t, "s").ID
	check := func(want uint64) {
		t.Helper()
		v, err := n.Verified(t.Context(), w.height(t))
		if err != nil {
			t.Fatal(err)
		}
		if ends, err := v.Ends(t.Context()); err != nil || ends[id] != want {
			t.Errorf("got %v, %v, want %d", ends, err, want)
		}
	}
	check(2)
	w.token = w.stranger(t)
	n = w.light(t, w.root, w.url)
	check(0)
}
