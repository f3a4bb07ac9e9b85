package blockfuzz

import (
	"cmp"
	"testing"
)

func newStored(t *testing.T, dir string, rows, scale int) *Stored {
	t.Helper()
	s, err := NewStored(cmp.Or(dir, t.TempDir()), rows, scale)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestScatteredKindsPayForTheirReads is the small form of a sweep with -rows. It checks only what
// does not depend on the machine: that a block reads no more than its work allows, and that it has
// the same results with everything in memory.
func TestScatteredKindsPayForTheirReads(t *testing.T) {
	s := newStored(t, "", 40_000, 4)
	for _, k := range scattered {
		p := Program{{k.name, table, other, 300, 4, 2, 1, NewBlock}}
		var runs [2][]Block
		for i := range runs {
			var err error
			s.Resident = i == 1
			if runs[i], err = s.Run(p); err != nil {
				t.Fatal(err)
			}
		}
		cold, warm := &runs[0][0], &runs[1][0]
		t.Logf("%s: %.2f %v", k.name, cold.ReadLoad(), cold)
		if rej := cold.Txs[0].Rejected; rej != nil || len(cold.Panics) > 0 || cold.Read == 0 {
			t.Errorf("%s does not reach the store: %v, %v", k.name, rej, cold)
		}
		if cold.ReadLoad() > 1 {
			t.Errorf("%s reads more than it pays for: %v", k.name, cold)
		}
		if cold.AppHash != warm.AppHash || cold.TxWork != warm.TxWork || cold.Work != warm.Work {
			t.Errorf("%s depends on what is in memory:\n%v\n%v", k.name, cold, warm)
		}
	}
}
