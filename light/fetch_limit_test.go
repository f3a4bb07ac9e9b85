package light

import (
	"errors"
	"testing"

	"weir/app/units"
	"weir/node/pgwire"
)

// testFetchLimit checks that a statement can fetch exactly StatementMax bytes.
func testFetchLimit(t *testing.T, w *world) {
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	s, err := n.Newest(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	usage := s.Catalog().Find("usage")
	// fetch fetches all rows with before bytes already counted, and returns the new total.
	fetch := func(before int64) (int64, error) {
		n.cache = newRangeCache(CopiesMax)
		f := &fetcher{l: n.Light, at: stateOf(s).at, bytes: before}
		err := f.fetch(t.Context(), []*rangeFetch{entireUnit(units.RowsOf(usage), usage.Name)})
		return f.bytes, err
	}
	size, err := fetch(0)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := fetch(StatementMax - size); err != nil || got != StatementMax {
		t.Errorf("%d bytes: %v", got, err)
	}
	got, err := fetch(StatementMax - size + 1)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "54000" {
		t.Errorf("%d bytes: %v", got, err)
	}
}
