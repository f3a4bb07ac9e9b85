package write_test

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/longtest"
	"weir/light/write"
)

// testRights checks that privileges are enforced as on a full node, and that nothing is written
// without a key.
func testRights(t *testing.T, w *world) {
	run(t, connect(t, w.pg, "weir"), "CREATE TABLE tr (k int PRIMARY KEY)", "CREATE STREAM sr (k int)",
		"GRANT SELECT ON tr TO guest")
	writes := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	of := w.light(t, t.TempDir(), &write.Options{Key: w.user, Role: "weir"}, w.url)
	reads := w.light(t, t.TempDir(), nil, w.url)
	for _, text := range []string{
		"INSERT INTO tr VALUES (1)", "INSERT INTO sr VALUES (1)", "DROP TABLE tr",
		"CREATE TABLE ur (k int PRIMARY KEY)", "UPDATE tr SET k = 2",
	} {
		_, here := connect(t, writes.at, "guest").Exec(t.Context(), text)
		_, there := connect(t, w.pg, "guest").Exec(t.Context(), text)
		if here == nil || refusal(here) != refusal(there) {
			t.Errorf("%s: %s, at a node %s", text, refusal(here), refusal(there))
		}
	}
	for _, q := range []struct{ at, role, want string }{
		{writes.at, "other", `28000 the key does not belong to role "other"`},
		{of.at, "guest", `42501 this light node does not sign for role "guest"`},
		{reads.at, "weir", "25006 this light node only reads, because it has no key to sign with"},
	} {
		c := connect(t, q.at, q.role)
		if q.at == reads.at {
			run(t, c, "BEGIN") // the error must come before COMMIT
		}
		_, err := c.Exec(t.Context(), "INSERT INTO tr VALUES (1)")
		if refusal(err) != q.want {
			t.Errorf("%s, want %s", refusal(err), q.want)
		}
		if e, ok := errors.AsType[*pgconn.PgError](err); q.at == reads.at && ok &&
			!strings.Contains(e.Hint, "--key") {
			t.Errorf("hint %q", e.Hint)
		}
	}
}

// testDriver exercises a driver's batches, explicit transactions and concurrent connections.
func testDriver(t *testing.T, w *world) {
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	c := connect(t, n.at, "weir")
	run(t, c, "CREATE TABLE tp (k int PRIMARY KEY, v int)", "CREATE STREAM sp (k int, v int)")
	b := &pgx.Batch{}
	b.Queue("INSERT INTO tp VALUES ($1, $2)", 1, 1)
	b.Queue("INSERT INTO tp VALUES ($1, $2)", 2, 1)
	b.Queue("UPDATE tp SET v = v + $1", 1)
	b.Queue("UPDATE tp SET v = 5 WHERE v = $1", 2) // sees the effect of the previous statement
	b.Queue("DELETE FROM tp WHERE v = $1", 2)
	b.Queue("INSERT INTO sp VALUES ($1, $2)", 1, 1)
	sent := c.SendBatch(t.Context(), b)
	var tags []string
	for range b.Len() {
		tag, err := sent.Exec()
		if err != nil {
			t.Fatal(err)
		}
		tags = append(tags, tag.String())
	}
	_ = sent.Close()
	want := []string{"INSERT 0 1", "INSERT 0 1", "UPDATE 2", "UPDATE 2", "DELETE 0", "INSERT 0 1"}
	if !slices.Equal(tags, want) {
		t.Errorf("a batch gives %q, want %q", tags, want)
	}
	var all sync.WaitGroup
	for i := range 8 {
		c := connect(t, n.at, "weir")
		all.Go(func() {
			for range 2 {
				if _, err := c.Exec(t.Context(), "INSERT INTO sp VALUES ($1, 7)", i); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	if got := one(t, c, "SELECT count(*)::text FROM sp WHERE v = 7"); got != "16" {
		t.Errorf("%s rows of 8 connections, want 16", got)
	}
}

// testStatus checks that pg_xact_status reports a transaction's status, also after a restart, and
// that a second process cannot sign from the same directory.
func testStatus(t *testing.T, w *world) {
	dir := t.TempDir()
	n := w.light(t, dir, &write.Options{Key: w.user}, w.url)
	c := connect(t, n.at, "weir")
	run(t, c, "CREATE TABLE tc (k int PRIMARY KEY)", "CREATE STREAM sc (k int)",
		"INSERT INTO tc VALUES (1)")
	var ids []string
	for _, text := range []string{
		"INSERT INTO tc VALUES (2)", "INSERT INTO tc VALUES (1)", "INSERT INTO sc VALUES (1)",
	} {
		run(t, c, "BEGIN")
		ids = append(ids, one(t, c, "SELECT pg_current_xact_id()::text"))
		_, _ = c.Exec(t.Context(), text) // the second one fails
		_, _ = c.Exec(t.Context(), "COMMIT")
	}
	run(t, c, "BEGIN")
	undone := one(t, c, "SELECT pg_current_xact_id()::text")
	run(t, c, "ROLLBACK")
	if got := one(t, c, "SELECT pg_xact_status('"+undone+"')"); got != "aborted" {
		t.Errorf("a transaction that was rolled back is %s", got)
	}
	if got := one(t, c, "SELECT pg_xact_status('"+ids[1]+"')"); got != "aborted" {
		t.Errorf("a transaction that has failed is %s", got)
	}
	if _, err := write.New(t.Context(), nil, write.Options{Dir: dir}); err == nil {
		t.Error("two processes sign from one directory")
	}
	n.stop()
	n = w.light(t, dir, &write.Options{Key: w.user}, w.url)
	c = connect(t, n.at, "weir")
	// The second was rejected before it was sent, so there is no record of it.
	for i, want := range []string{"committed", "not known", "committed"} {
		got := one(t, c, "SELECT coalesce(pg_xact_status('"+ids[i]+"'), 'not known')")
		if got != want {
			t.Errorf("transaction %d is %s, want %s", i, got, want)
		}
	}
	begun := time.Now()
	run(t, c, "INSERT INTO sc VALUES (1)")
	if took := time.Since(begun); took > 10*time.Second && longtest.Enabled() {
		t.Errorf("an equal row after a restart took %v", took)
	}
}

// testIdle checks that a departed writer does not keep windows from closing.
func testIdle(t *testing.T, w *world) {
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	c := connect(t, n.at, "weir")
	run(t, c, "CREATE STREAM si (at timestamp, WATERMARK FOR at AS at)",
		"CREATE MATERIALIZED VIEW vi AS SELECT window_start, count(*) AS n "+
			"FROM TUMBLE(si, at, INTERVAL '1 hour') GROUP BY window_start EMIT ON WINDOW CLOSE",
		"INSERT INTO si VALUES ('2026-01-01 10:00')")
	node := connect(t, w.pg, "weir")
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		run(t, node, "INSERT INTO si VALUES ('2026-01-01 12:00')")
		if one(t, node, "SELECT count(*)::text FROM vi") == "1" {
			run(t, c, "INSERT INTO si VALUES ('2026-01-01 13:00')") // the writer returns
			return
		}
		if time.Now().After(end) {
			t.Fatal("the window waits for the user of the light node")
		}
	}
}
