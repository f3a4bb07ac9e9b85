package blockfuzz

import (
	"cmp"
	"errors"
	"fmt"
	"testing"

	"weir/app"
	"weir/app/auth"
	"weir/app/replicated"
	"weir/internal/longtest"
	"weir/ledger/tree"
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
	longtest.Require(t, "builds a store on disk")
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

func newRunOf(t *testing.T, version uint32, options ...func(*app.Config, *auth.Parameters)) *run {
	t.Helper()
	n, err := newNetworkOf(version, 1, options...)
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
	if got := work(4, small+1, extent); got < probes*engine.LegacyExtentWork || got < 4*old {
		t.Errorf("scattered rows cost %d, and %d in version 3", got, old)
	}
	if got := work(4, small+1, 1); got > old+engine.LegacyExtentWork {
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

// Only a real that can be subnormal is slow to parse.
func TestOrdinaryNegativeRealsCostNoMore(t *testing.T) {
	const elements = 6400
	r := newRunOf(t, 5)
	r.must(t, "CREATE TABLE t (n int)")
	work := func(number string) uint64 {
		return r.must(t, fmt.Sprintf("INSERT INTO t SELECT cardinality(('{' || repeat('%s,', g) || "+
			"'0}')::float4[]) FROM generate_series(%d, %[2]d) g", number, elements)).TxWork
	}
	const surcharge = elements * 128 / 64 * replicated.CallWeight
	plain := work("0.123456")
	for number, small := range map[string]bool{
		"-0.12345": false, `"-0.123"`: false, "-1.2e-05": false, "-1.23e-9": false, "-1.2e+30": false,
		"1.23e-10": true, "-1.2E-40": true, `1.2e\-40`: true, `1.2e-4\0`: true,
	} {
		if got := work(number); got > plain+surcharge/2 != small {
			t.Errorf("%s costs %d, and a positive number %d", number, got, plain)
		}
	}
}

// TestCheapScatteredKeys checks that short rows pay for full leaves, that a view pays more for
// those of the last checkpoint, and the price of an extent.
func TestCheapScatteredKeys(t *testing.T) {
	const n, full = 100, tree.FullLeaf / batch.UnitBytes
	const stored = replicated.StoredLeafBytes / batch.UnitBytes
	for _, version := range []uint32{4, 5} {
		check := func(what string, work, price uint64) {
			t.Helper()
			if work >= n*price != (version == 5) || work > n*price*3/2 {
				t.Errorf("version %d: %d %s cost %d, at a price of %d", version, n, what, work, price)
			}
		}
		r := newRunOf(t, version, func(_ *app.Config, p *auth.Parameters) { p.IdleBlocks = 10 })
		r.must(t, "CREATE TABLE t (id int PRIMARY KEY); CREATE MATERIALIZED VIEW v AS TABLE t")
		r.must(t, insertEvery(0, 8, 64*n))
		b := r.must(t, insertEvery(1, 8*64, n))
		check("leaves of a table", b.TxWork, full)
		check("new leaves of a view", b.Work, full)
		for int64(r.app.Durable()) < b.Height {
			if err := errors.Join(r.finalize(nil), r.commit()); err != nil {
				t.Fatal(err)
			}
		}
		check("stored leaves", r.must(t, insertEvery(2, 8*64, n)).Work, stored)
		check("rewritten leaves", r.must(t, insertEvery(3, 8*64, n)).Work, full)

		r = newRunOf(t, version)
		r.must(t, "CREATE TABLE t (id int PRIMARY KEY, x int);"+
			"CREATE MATERIALIZED VIEW v AS SELECT id FROM t")
		r.must(t, insertEvery(0, 1, 64*n))
		check("leaves that stay the same", r.must(t, "UPDATE t SET x = 1 WHERE id % 64 = 0").Work, full)

		const extent = state.ExtentBytes / state.EntryCost
		r = newRunOf(t, version)
		r.must(t, "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE p (id int PRIMARY KEY);"+
			"CREATE MATERIALIZED VIEW v AS SELECT id FROM t JOIN p USING (id)")
		r.must(t, insertEvery(0, 2, n*extent))
		check("extents", r.must(t, fmt.Sprintf("INSERT INTO p SELECT 1 + %d * g "+
			"FROM generate_series(0, %d) g", 2*extent, n-1)).Work, engine.ExtentWork)
	}
}
