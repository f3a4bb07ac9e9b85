package abcisim

import (
	"bytes"
	"flag"
	"fmt"
	"slices"
	"testing"

	"weir/app"
	"weir/ledger/layout"
	"weir/ledger/store"
	"weir/protocol"
)

var flips = flag.Int("flips", 0, "bits to flip in each record of a ledger; 0: one, in a sample")

// Each record of a ledger is lost or has a bit flipped, unnoticed by the storage engine. The node
// may fail, but its queries and blocks must not have other results.
func TestNoDamagedRecordChangesAResult(t *testing.T) {
	x := Restarting(t, protocol.Newest, "checkpoint_blocks=4")
	x.nodes[0].window = 100
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.Block(nil) // a script declares no work in the first block
	x.MustExec(`CREATE STREAM s (k int, note text, CHECK (k < 9));
		CREATE TABLE t (k int PRIMARY KEY, note text UNIQUE); CREATE INDEX ON t (note, k);
		CREATE MATERIALIZED VIEW v AS SELECT k, max(s.note) FROM s JOIN t USING (k) GROUP BY k`)
	for k := range 6 {
		x.MustExec(fmt.Sprintf(`INSERT INTO s VALUES (%d, 'a text that is most of the payload');
			INSERT INTO t VALUES (%[1]d, 'note %[1]d')`, k))
	}
	intact, saved := x.nodes[0].store.Crash(0), x.App().Durable()
	x.MustExec(`CREATE MATERIALIZED VIEW w AS SELECT * FROM s; CREATE TABLE u AS SELECT * FROM s;
		UPDATE t SET note = note || k; DELETE FROM t WHERE k > 2;
		ERASE FROM s WHERE weir_offset = 1 WITHIN '1 day'`)
	cases, failures := 0, 0
	err := intact.Scan(nil, nil, func(key, value []byte) error {
		if *flips == 0 && key[0] != layout.ClassPayload && x.rng.IntN(8) > 0 {
			return nil
		}
		for i := range 1 + min(max(1, *flips), len(value)) {
			var b store.Batch
			if b.Delete(key); i > 0 {
				flipped := bytes.Clone(value)
				flipped[x.rng.IntN(len(value))] ^= 1 << x.rng.IntN(8)
				b.Set(key, flipped)
			}
			n := newNode()
			n.store, n.window = intact.Crash(0), 100
			if err := n.store.Write(&b, true); err != nil {
				return err
			}
			wrong, err := x.useDamaged(n, saved)
			if cases++; wrong != nil {
				t.Errorf("record %x, case %d: %.400v", key, i, wrong)
			} else if err != nil {
				failures++
			}
		}
		return nil
	})
	if t.Logf("%d of %d cases fail cleanly", failures, cases); failures == 0 || failures == cases {
		t.Errorf("the damage makes no difference: %v", err)
	}
}

// useDamaged queries a checkpoint and a height before it, and executes the later blocks. It returns
// the first result that differs from that of the first node, or the error that stops n.
func (s *sim) useDamaged(n *node, saved int64) (wrong, err error) {
	defer app.Recover(&err)
	if err := s.open(n); err != nil {
		return nil, err
	}
	for _, height := range []int64{saved - 1, saved} {
		got, err := n.app.SnapshotAt(height)
		want, _ := s.nodes[0].app.SnapshotAt(height)
		for _, name := range []string{"s", "t", "v"} {
			if err != nil {
				break
			}
			a, errA := contents(got, got.Catalog.Lookup(name))
			b, errB := contents(want, want.Catalog.Lookup(name))
			if errB != nil || errA == nil && !slices.Equal(visible(a), visible(b)) {
				return fmt.Errorf("%s at height %d: %s, %v", name, height, differ(a, b), errB), nil
			}
		}
	}
	n.rules = uint64(protocol.Newest)
	for h := n.app.Durable(); h < int64(len(s.history)) && wrong == nil; h++ {
		hash, codes, err := n.execute(h+1, s.history[h])
		if err != nil {
			return nil, err
		}
		wrong = s.history[h].same(n, hash, codes)
	}
	return wrong, nil
}
