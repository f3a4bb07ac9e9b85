package abcisim

import (
	"strings"
	"testing"
)

// TestViewWithTheIdOfATableThatWasUndone: those that read it in the same block found it empty.
func TestViewWithTheIdOfATableThatWasUndone(t *testing.T) {
	x := withViews(t)
	got := x.exec(`SAVEPOINT a; CREATE TABLE k AS SELECT * FROM t; ROLLBACK TO a;
		CREATE MATERIALIZED VIEW y AS SELECT id FROM t;
		CREATE MATERIALIZED VIEW z AS SELECT id FROM y`, true)
	if strings.Contains(got, "ERROR") {
		t.Fatal(got)
	}
	x.staysLive()
}
