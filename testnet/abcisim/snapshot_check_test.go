package abcisim

import (
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// afterSnapshot signs statements of which the first are queries of a snapshot, with wrong digests.
func (x *Script) afterSnapshot(height int64, queries int, texts ...string) []byte {
	h := &weirv1.Header{Quota: 10_000, Snapshot: uint64(height), SnapshotQueries: uint32(queries)}
	for i, text := range texts {
		h.Operations = append(h.Operations, tx.StatementOp(text))
		if i < queries && text[0] == 'S' {
			h.Operations[i].GetStatement().Shown = make([]byte, tx.ShownSize)
		}
	}
	return x.signBatches(h)
}

func TestSnapshotChecks(t *testing.T) {
	x := Restarting(t, 5, "orgs=(alpha, beta)")
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0);
		GRANT ALL ON t TO beta; ALTER TABLE t ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own ON t TO beta USING (id = 2)`)
	const touch = "UPDATE alpha.t SET n = n"
	before := x.Height()
	x.ExpectResults("ok ok 40001", // of the same block too, but not of the same transaction
		x.SignSQL("INSERT INTO t VALUES (3, 0)"), x.afterSnapshot(before, 1, "SELECT 1", touch, touch),
		x.afterSnapshot(before, 0, touch))
	x.ExpectResults("40001 ok", x.afterSnapshot(before, 1, "SELECT 1", touch),
		x.afterSnapshot(before, 0, "INSERT INTO t VALUES (4, 0)"))

	before = x.Height()
	x.ExpectResults("22012 ok", x.SignSQL("UPDATE t SET n = 1 / (id - 2)"),
		x.afterSnapshot(before, 0, touch))

	if code := x.codeInBlock(x.afterSnapshot(x.Height(), 1, touch)); code != tx.CodeMalformed {
		t.Errorf("a write among the queries: code %d", code)
	}
	x.SignAs("beta") // who must not learn whether the row of alpha has changed
	x.ExpectResults("40001", x.afterSnapshot(x.Height(), 0, touch))
}
