package postgres_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"weir/edge/source"
)

func (w *fixture) compare() []source.Comparison {
	w.Helper()
	all, err := w.open("").Compare(w.Context(), w.into)
	if err != nil {
		w.Fatal(err)
	}
	return all
}

// TestCompare checks that real differences are found and changes in flight are not, and that recopy
// repairs the differences.
func TestCompare(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id int PRIMARY KEY, v int, j jsonb);
		INSERT INTO t SELECT i, 0, '[1.50]' FROM generate_series(1, 1200) i`)
	stop := w.start("")
	w.awaitLog("copied table t")
	if c := w.compare()[0]; !c.Equal || c.Database != c.Network || c.Network.Rows != 1200 {
		t.Errorf("after the copy: %+v", c)
	}
	w.inNetwork("UPDATE t SET v = 1 WHERE id = 1; DELETE FROM t WHERE id = 2; " +
		"INSERT INTO t VALUES (0)")
	ctx, quiet := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	writer := w.server.Connect(t, "postgres")
	writing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			lines(writer, fmt.Sprintf("UPDATE t SET v = v + 1 WHERE id IN (10, %d); SELECT pg_sleep(0.01)",
				11+i%1000))
		}
	})
	c := w.compare()[0]
	quiet()
	writing.Wait()
	want := []source.Difference{
		{Key: "(id)=(0)", Reason: "only in the network"},
		{Key: "(id)=(1)", Reason: "differs in v"},
		{Key: "(id)=(2)", Reason: "only in the database"},
	}
	if c.Equal || c.Different != 3 || c.Database.Sum == c.Network.Sum ||
		!slices.Equal(c.Examples, want) {
		t.Errorf("with differences: %+v", c)
	}
	stop()
	w.start("&recopy")
	w.awaitEqual("TABLE t ORDER BY id")
	w.exec("CREATE TABLE u (id int PRIMARY KEY); CREATE TABLE keyless (v int)")
	all := w.compare()
	if len(all) != 3 || !all[0].Equal || all[1].Equal || all[2].Equal ||
		!strings.Contains(all[1].Problem, "no such table") ||
		!strings.Contains(all[2].Problem, "no primary key") {
		t.Errorf("with further tables: %+v", all)
	}
}

// ownObjects lists what the source has created in the database.
const ownObjects = `SELECT slot_name FROM pg_replication_slots UNION ALL
	SELECT pubname FROM pg_publication UNION ALL SELECT evtname FROM pg_event_trigger UNION ALL
	SELECT nspname FROM pg_namespace WHERE nspname LIKE 'weir%'`

// TestCleanup checks that everything is removed, except while another network depends on it, and
// that a source that is started by mistake afterwards changes neither side.
func TestCleanup(t *testing.T) {
	w := newFixture(t)
	w.exec("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
	stop := w.start("")
	w.awaitLog("copied table t")
	stop()
	w.exec("SELECT pg_create_logical_replication_slot('weir_shop_1_00000000', 'pgoutput')")
	w.exec("ALTER DATABASE postgres SET default_transaction_read_only = on")
	for i, want := range []int{1, 3, 0} {
		removed, err := w.open("").Cleanup(t.Context(), w.into, i == 1)
		if err != nil || len(removed) != want {
			t.Errorf("cleanup %d removed %q: %v", i, removed, err)
		}
	}
	if err := w.follow(t.Context(), "&application_name=once"); err == nil ||
		!strings.Contains(err.Error(), "is gone") {
		t.Errorf("after the cleanup: %v", err)
	}
	if left := w.database(ownObjects); left != "" {
		t.Errorf("the database still has %s", left)
	}
}
