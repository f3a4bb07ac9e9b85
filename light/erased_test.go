package light

import (
	"errors"
	"fmt"
	"testing"

	"weir/client/api"
)

// A query AS OF an earlier height must not return erased rows from the cache.
func TestErasedRowsLeaveTheCache(t *testing.T) {
	w := newWorld(t)
	for _, s := range []string{"kept", "dropped"} {
		w.run(t, "CREATE STREAM "+s+" (who text)", "INSERT INTO "+s+" VALUES ('ada')")
	}
	n, height := w.light(t, w.root, w.url), w.height(t)
	n.reach(t, w)
	ask := func(s string) (string, error) {
		return n.ask(t, fmt.Sprintf("SELECT who FROM %s AS OF HEIGHT %d", s, height))
	}
	for _, s := range []string{"kept", "dropped"} {
		if got, err := ask(s); got != "ada ; " {
			t.Fatalf("%q, %v", got, err)
		}
		w.run(t, "ERASE FROM "+s+" WHERE weir_offset = 0")
	}
	w.run(t, "DROP STREAM dropped")
	n.reach(t, w)
	got, err := ask("kept")
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "55000" {
		t.Errorf("erased rows: %q, %v", got, err)
	}
	if got, err := ask("dropped"); err == nil {
		t.Errorf("erased rows of a dropped stream: %q", got)
	}
}
