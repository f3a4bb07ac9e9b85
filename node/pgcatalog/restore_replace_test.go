package pgcatalog

import "testing"

// Operators rebuild a view by adding OR REPLACE to the statement of a dump.
func TestDumpedViewCanBeReplaced(t *testing.T) {
	const head = "CREATE OR REPLACE MATERIALIZED VIEW v WITH ("
	got := Restored(head + "key='(b, a)') AS SELECT 1 WITH NO DATA")
	if want := head + "key = (b, a)) AS SELECT 1 "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
