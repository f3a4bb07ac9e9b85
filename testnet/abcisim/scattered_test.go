package abcisim

import (
	"fmt"
	"testing"
)

// A node that restarts must count the same leaves as one that has them in memory.
func TestScatteredWritesBringCheckpointsForward(t *testing.T) {
	checkpoints := func(shift int) (n int) {
		x := NewScript(t, "checkpoint_work=30000", "checkpoint_blocks=1000")
		x.MustExec("CREATE TABLE t (id int PRIMARY KEY, n int)")
		x.MustExec("INSERT INTO t SELECT g, 0 FROM generate_series(0, 9999) g")
		for i := range 12 {
			keys := fmt.Sprint(shift * i) // listed, since the work of a scan would count too
			for k := 1; k < 30; k++ {
				keys += fmt.Sprint(", ", shift*i+25*k)
			}
			x.MustExec("UPDATE t SET n = n + 1 WHERE id IN (" + keys + ")")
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
