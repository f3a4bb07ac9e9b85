package blockfuzz

import (
	"cmp"
	"fmt"
	"testing"

	"weir/app/replicated"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/state"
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
	s := newStored(t, "", 20_000, 2)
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
		if rej := cold.Txs[0].Rejected; rej != nil || len(cold.Panics) > 0 || cold.Read == 0 {
			t.Errorf("%s does not reach the store: %v, %v", k.name, rej, cold)
		}
		if cold.ReadLoad() > 1 {
			t.Fatalf("%s reads more than it pays for: %v", k.name, cold)
		}
		if cold.AppHash != warm.AppHash || cold.TxWork != warm.TxWork || cold.Work != warm.Work {
			t.Fatalf("%s depends on what is in memory:\n%v\n%v", k.name, cold, warm)
		}
	}
}

func newRunOf(t *testing.T, version uint32) *run {
	t.Helper()
	n, err := newNetworkOf(version, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.app.Close() })
	return &run{network: n, Generator: NewGenerator()}
}

// TestUnmeteredSeeks checks that rows without a match pay for the state of a join that they may
// have to read, if they are scattered and the view is not small.
func TestUnmeteredSeeks(t *testing.T) {
	const probes, extent = 8, state.ExtentBytes / state.EntryCost
	work := func(version uint32, entries, step int) uint64 {
		r := newRunOf(t, version)
		r.must(t, "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE p (id int PRIMARY KEY);"+
			"CREATE MATERIALIZED VIEW v AS SELECT id FROM t JOIN p USING (id)")
		r.must(t, insertEvery(0, 2, entries))
		return r.must(t, fmt.Sprintf("INSERT INTO p SELECT 1 + %d * g FROM generate_series(0, %d) g",
			2*step, probes-1)).Work
	}
	const small = engine.SmallViewEntries
	old := work(3, small+1, extent)
	if got := work(4, small, extent); got != old {
		t.Errorf("a small view does %d units of work, and %d in version 3", got, old)
	}
	if got := work(4, small+1, extent); got < probes*engine.ExtentWork || got < 4*old {
		t.Errorf("scattered rows cost %d, and %d in version 3", got, old)
	}
	if got := work(4, small+1, 1); got > old+engine.ExtentWork {
		t.Errorf("adjacent rows cost %d, and %d in version 3", got, old)
	}
}

// TestUnmeteredLeafReads checks that the transactions of a block share its free leaves, and pay for
// further ones. They cycle through the leaves of a table, of which none has more than 32 rows.
func TestUnmeteredLeafReads(t *testing.T) {
	const rows, lookups = 300_000, 62_000
	const counted = 2*lookups - 8192 // the second may find so many leaves recent
	const beyond = (counted - replicated.FreeLeaves) * replicated.LeafBytes / batch.UnitBytes
	var work [2]uint64
	for i, version := range []uint32{3, 4} {
		r := newRunOf(t, version)
		r.must(t, "CREATE TABLE t (id int PRIMARY KEY)")
		for first := 0; first < rows; first += rows / 4 {
			r.must(t, insertEvery(first, 1, rows/4))
		}
		insert := fmt.Sprintf("INSERT INTO t SELECT 32 * g %% %d FROM generate_series(1, %d) g "+
			"ON CONFLICT DO NOTHING", rows, lookups)
		alone := r.must(t, insert).TxWork
		work[i] = r.must(t, insert, insert).TxWork - alone
	}
	if work[0] > beyond/2 || work[1] < beyond {
		t.Errorf("the second transaction costs %d, and %d in version 3", work[1], work[0])
	}
}

// TestCheapFailedCasts checks that a cast pays for the elements that it parses before it fails.
func TestCheapFailedCasts(t *testing.T) {
	const elements = 64_000
	const price = elements * (16 + 128) / 64 * replicated.CallWeight
	var work [2]uint64
	for i, version := range []uint32{4, 5} {
		work[i] = newRunOf(t, version).try(t, fmt.Sprintf(
			"CREATE TABLE t AS SELECT ('{' || repeat('1e-45,', g) || 'x}')::float4[] AS a "+
				"FROM generate_series(%d, %[1]d) g", elements)).TxWork
	}
	if work[1] < price || work[0] >= price {
		t.Errorf("the cast costs %d, and %d in version 4", work[1], work[0])
	}
}
