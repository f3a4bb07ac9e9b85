package abcisim

import (
	"fmt"
	"testing"
)

// A node that restarts must count the same leaves as one that has them in memory. From
// version 4 on, the work of these statements would outweigh their leaves.
func TestScatteredWritesBringCheckpointsForward(t *testing.T) {
	checkpoints := func(shift int) (n int) {
		x := NewScript(t, "version=3", "checkpoint_work=30000", "checkpoint_blocks=1000")
		x.MustExec("CREATE TABLE t (id int PRIMARY KEY, n int)")
		x.MustExec("INSERT INTO t SELECT g, 0 FROM generate_series(0, 9999) g")
		for i := range 12 {
			x.MustExec(fmt.Sprintf("UPDATE t SET n = n + 1 WHERE id IN "+
				"(SELECT %d + 25 * g FROM generate_series(0, 29) g)", shift*i))
			if x.App().Ledger().Checkpointed() == uint64(x.Height()) {
				n++
			}
			if err := x.crash(x.nodes[1]); err != nil {
				t.Fatal(err)
			}
		}
		return n
	}
	if same, scattered := checkpoints(0), checkpoints(800); same != 0 || scattered != 2 {
		t.Errorf("%d checkpoints for writes to the same leaves, %d for scattered ones", same, scattered)
	}
}
