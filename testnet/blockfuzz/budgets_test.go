package blockfuzz

import (
	"fmt"
	"slices"
	"testing"

	"weir/app"
	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// leafRows is the number of short rows that a load puts into a leaf.
	leafRows     = 24
	fullLeafWork = tree.FullLeaf / batch.UnitBytes
)

// newTenthOf starts a network with a tenth of the default budgets, whose table t has the even ids
// of so many leaves.
func newTenthOf(
	t *testing.T, version uint32, leaves int, options ...func(*app.Config, *auth.Parameters),
) *run {
	t.Helper()
	r := newRunOf(t, version, append(options, func(_ *app.Config, p *auth.Parameters) {
		p.BlockWork, p.ViewWork, p.StepRows, p.BackfillRows = 200_000, 600_000, 20_000, 10_000
	})...)
	r.must(t, "CREATE TABLE t (id int PRIMARY KEY)")
	for i := 0; i < leaves; i += 250 {
		r.must(t, insertEvery(2*leafRows*i, 2, 250*leafRows))
	}
	return r
}

func writeLeaves(n int) string { return insertEvery(1, 2*leafRows, n) }

func readLeaves(n int) string { return insertEvery(0, 2*leafRows, n) + " ON CONFLICT DO NOTHING" }

func (r *run) stateOf(view string) catalog.State {
	s := r.app.Snapshot().State()
	return s.Status[s.Catalog.Lookup(view).ID].State
}

// awaitLive executes empty blocks until a view is live.
func (r *run) awaitLive(t *testing.T, view string) {
	t.Helper()
	for n := 0; r.stateOf(view) != catalog.Live; n++ {
		if err := r.block(nil); err != nil || n == 100 {
			t.Fatalf("%s is %v: %v", view, r.stateOf(view), err)
		}
	}
}

// TestFreeLookups checks that a block pays once for each leaf that it reads or writes.
func TestFreeLookups(t *testing.T) {
	const n, price = 1000, 1000 * fullLeafWork
	if got := newTenthOf(t, 4, n).must(t, readLeaves(n)).TxWork; got > price/2 {
		t.Errorf("lookups cost %d in version 4", got)
	}
	r := newTenthOf(t, 5, n)
	for _, texts := range [][]string{
		{readLeaves(n)}, {readLeaves(n), readLeaves(n)}, {readLeaves(n), writeLeaves(n)},
	} {
		if got := r.must(t, texts...).TxWork; got < price || got > price*3/2 {
			t.Errorf("%q cost %d, at a price of %d", texts, got, price)
		}
	}
}

func TestSequentialLoadsCostAboutTheSameAsInVersion4(t *testing.T) {
	var work [2]*Block
	for i, version := range []uint32{4, 5} {
		r := newRunOf(t, version)
		r.must(t, "CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p SELECT generate_series(0, 999);"+
			"CREATE TABLE t (id int PRIMARY KEY, p int REFERENCES p, x text); CREATE INDEX ON t (id);"+
			"CREATE MATERIALIZED VIEW v AS TABLE t")
		for first := 0; first < 10_000; first += 5000 {
			work[i] = r.must(t, fmt.Sprintf("INSERT INTO t SELECT g, g / 10, md5(g::text) "+
				"FROM generate_series(%d, %[1]d + 4999) g", first))
		}
	}
	t.Logf("version 4: %v\nversion 5: %v", work[0], work[1])
	if work[1].TxWork > work[0].TxWork*21/20 || work[1].Work > work[0].Work*21/20 {
		t.Error("the work has grown by more than 5%")
	}
}

// A block pays for a page once, so it must read it only once, whatever its cache holds.
func TestBlocksReadEachLeafOnce(t *testing.T) {
	const n, trees = 500, 3
	r := newTenthOf(t, 5, n, func(cfg *app.Config, p *auth.Parameters) {
		cfg.CacheBytes, p.CheckpointBlocks = 768<<10, 1
	})
	r.must(t, "CREATE INDEX ON t (id); CREATE MATERIALIZED VIEW v AS TABLE t")
	for i := range 4 {
		r.must(t, insertEvery(-1-i, 1, 1))
	}
	r.add([]string{readLeaves(n), writeLeaves(n), readLeaves(n)}, false)
	before := r.app.Ledger().Cache().Loads
	if err := r.flush(); err != nil || r.last.Txs[0].Rejected != nil {
		t.Fatal(err, r.last.Txs[0].Rejected)
	}
	if got := r.app.Ledger().Cache().Loads - before; got < n || got > trees*n*5/4 {
		t.Errorf("%d pages were read for %d leaves", got, trees*n)
	}
}

func TestBudgetsAddUp(t *testing.T) {
	for name, limited := range map[string]func(*testing.T, uint32) bool{
		"views after pages":    viewsYieldToPages,
		"pages after views":    pagesYieldToViews,
		"indexes after views":  indexesYieldToViews,
		"training after views": trainingYieldsToViews,
		"batches beside SQL":   batchesYieldToStatements,
	} {
		for _, version := range []uint32{4, 5} {
			t.Run(fmt.Sprint(name, version), func(t *testing.T) {
				if got := limited(t, version); got != (version == 5) {
					t.Errorf("limited: %t", got)
				}
			})
		}
	}
}

func viewsYieldToPages(t *testing.T, version uint32) bool {
	const n = 4000 // four fifths of block_work
	r := newTenthOf(t, version, n)
	r.must(t, "CREATE MATERIALIZED VIEW v AS TABLE t")
	r.awaitLive(t, "v")
	b := r.must(t, writeLeaves(n))
	behind := r.stateOf("v") != catalog.Live && b.Work < 600_000/4
	r.awaitLive(t, "v")
	return behind
}

// The view w uses up view_work on the row that exhaustViews inserts.
const (
	createExhausted = "CREATE TABLE p (n int); CREATE MATERIALIZED VIEW w AS " +
		"SELECT count(*) FROM p, generate_series(1, p.n)"
	exhaustViews = "INSERT INTO p VALUES (1000000)"
)

func pagesYieldToViews(t *testing.T, version uint32) bool {
	const n, granted = 1000, 200_000 / replicated.LeastShare / fullLeafWork
	r := newTenthOf(t, version, n)
	r.must(t, createExhausted)
	b := r.try(t, exhaustViews, readLeaves(granted/2), readLeaves(n))
	if rej := b.Txs[1].Rejected; rej != nil {
		t.Errorf("a few pages: %v", rej)
	}
	rej := b.Txs[2].Rejected
	r.must(t, "DROP MATERIALIZED VIEW w")
	r.must(t, readLeaves(n))
	return rej != nil && rej.Crowded()
}

func indexesYieldToViews(t *testing.T, version uint32) bool {
	r := newTenthOf(t, version, 1000)
	r.must(t, createExhausted)
	b := r.must(t, "CREATE INDEX ON t (id)", exhaustViews)
	return b.FillRows > 0 && b.FillRows < 2*10_000/replicated.LeastShare
}

func trainingYieldsToViews(t *testing.T, version uint32) bool {
	r := newTenthOf(t, version, 0)
	r.must(t, createExhausted)
	return r.must(t, "CREATE MODEL m WITH (kind = boosted_trees, label = y) AS "+
		"SELECT g AS y, g AS x FROM generate_series(1, 100) g", exhaustViews).FillRows == 0
}

// batchesYieldToStatements follows a statement that pays for 83% of block_work in pages by a batch
// that would take another 20% from the pool.
func batchesYieldToStatements(t *testing.T, version uint32) bool {
	const n, rows = 4100, 1000
	r := newTenthOf(t, version, n+rows)
	types := []value.Type{value.Of(value.Int4)}
	keys := batch.NewBuilder(types, rows)
	for i := range int64(rows) {
		keys.Add([]value.Datum{value.NewInt(value.Int4, 1+2*leafRows*(n+i))}, 1)
	}
	r.add([]string{writeLeaves(n)}, false)
	r.send(r.app.Snapshot().Catalog.Lookup("t"), tx.ChangeOp,
		row.Format2.Changes(slices.Repeat([]row.Op{row.OpUpsert}, rows), keys.Cols, rows), rows)
	b := r.try(t)
	if len(b.Txs) != 2 || b.Txs[0].Rejected != nil {
		t.Fatalf("%+v", b.Txs)
	}
	rej := b.Txs[1].Rejected
	return rej != nil && rej.Crowded()
}
