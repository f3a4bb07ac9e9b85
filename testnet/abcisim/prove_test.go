package abcisim

import (
	"testing"

	"weir/app"
	"weir/app/tx"
	"weir/client/verify"
	"weir/stream/access"
	"weir/stream/sql"
)

// query binds a query.
func query(t *testing.T, snap *app.Snapshot, text string) *sql.Select {
	t.Helper()
	return queryAs(t, snap, text, sql.Options{})
}

// TestProofTooLarge: rows of a stream are proven up to a limit of bytes; beyond it the refusal says
// by what to ask for fewer.
func TestProofTooLarge(t *testing.T) {
	x := retaining(t, 20)
	snap := x.nodes[0].app.Snapshot()
	span := access.Spans(query(t, snap, "SELECT * FROM s").Plan)[0]
	p, err := snap.ProveLog(span, verify.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := snap.ProveLog(span, p.Size()); err != nil {
		t.Error(err)
	}
	_, err = snap.ProveLog(span, p.Size()-1)
	rej := tx.AsReject(err)
	if rej == nil || rej.SQLState != "54000" ||
		rej.Hint != "Ask for fewer rows: restrict weir_offset, which goes from 0 to 19." {
		t.Errorf("%v", err)
	}
}
