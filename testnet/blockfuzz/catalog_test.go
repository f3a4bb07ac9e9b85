package blockfuzz

import (
	"flag"
	"slices"
	"strconv"
	"strings"
	"testing"

	"weir/app"
	"weir/app/auth"
	"weir/stream/catalog"
)

var (
	tenants = flag.Int("tenants", 0, "the size of TestSweepOfLargeCatalog; 0 skips it")
	dense   = flag.Int("dense", 0, "the number of its views that read the streams of all tenants")
)

// tenant defines objects that no kind uses.
const tenant = `CREATE STREAM zs$I (ts timestamptz, WATERMARK FOR ts AS ts);
	CREATE TABLE zt$I (id serial PRIMARY KEY, a int REFERENCES zt$I, ts timestamptz)
		WITH (history = true);
	CREATE INDEX ON zt$I (ts); CREATE VIEW zp$I AS SELECT * FROM zt$I;
	CREATE MATERIALIZED VIEW zv$I AS SELECT * FROM zt$I WHERE ts < now();
	CREATE FUNCTION zf$I(n int) RETURNS int LANGUAGE sql IMMUTABLE RETURN n;
	CREATE ROLE zr$I; GRANT SELECT ON zt$I TO zr$I`

func newRun(t *testing.T, scale uint64, options ...func(*app.Config, *auth.Parameters)) *run {
	t.Helper()
	n, err := newNetwork(scale, options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.app.Close() })
	return &run{network: n, Generator: NewGenerator()}
}

// try executes a block with a transaction for each text.
func (r *run) try(t *testing.T, texts ...string) *Block {
	t.Helper()
	for _, text := range texts {
		r.add(strings.Split(text, ";"), false)
	}
	if err := r.flush(); err != nil {
		t.Fatal(err)
	}
	return &r.blocks[len(r.blocks)-1]
}

// must is like try, but fails if a transaction is rejected.
func (r *run) must(t *testing.T, texts ...string) *Block {
	t.Helper()
	b := r.try(t, texts...)
	for i := range b.Txs {
		if rej := b.Txs[i].Rejected; rej != nil {
			t.Fatalf("%.200s: %v", texts[i], rej)
		}
	}
	return b
}

func (r *run) addTenants(t *testing.T, n int) {
	for i := range n {
		r.must(t, strings.ReplaceAll(tenant, "$I", strconv.Itoa(i)))
	}
}

// dropFrom drops the tables and streams from an id on, with their dependents.
func (r *run) dropFrom(t *testing.T, id uint32) {
	r.restricted, r.view = false, "t"
	for _, def := range r.app.Snapshot().Catalog.All() {
		word := map[catalog.Kind]string{catalog.Table: "TABLE", catalog.Stream: "STREAM"}[def.Kind]
		if def.ID >= id && word != "" {
			r.must(t, "DROP "+word+" IF EXISTS "+def.Name+" CASCADE")
		}
	}
}

func TestTransactionsDoNotVisitIdleStreamsAndHistories(t *testing.T) {
	r := newRun(t, 1)
	r.must(t, schema...)
	inserts := slices.Repeat([]string{"INSERT INTO k (id) VALUES (1)"}, 400)
	allocated := func() uint64 { // a garbage collection empties pools, which a block then refills
		return min(r.must(t, inserts...).Allocated, r.must(t, inserts...).Allocated)
	}
	few := allocated()
	r.addTenants(t, 100)
	if many := allocated(); many > few+4<<20 {
		t.Errorf("the block allocates %d KiB, but %d KiB without idle relations", many>>10, few>>10)
	}
}

// addDenseViews creates n views, each of which reads the streams of the first tenants.
func (r *run) addDenseViews(t *testing.T, n, tenants int) {
	var union func(lo, hi int) string
	union = func(lo, hi int) string {
		if hi-lo == 1 {
			return "TABLE zs" + strconv.Itoa(lo)
		}
		return "(" + union(lo, (lo+hi)/2) + ") UNION ALL (" + union((lo+hi)/2, hi) + ")"
	}
	for i := range n {
		r.must(t, "CREATE MATERIALIZED VIEW zd"+strconv.Itoa(i)+" AS "+union(0, tenants))
	}
}

// TestSweepOfLargeCatalog tries every kind beside thousands of idle objects, both in one
// transaction and in many. Creating the objects takes a minute, so the kinds share a network.
func TestSweepOfLargeCatalog(t *testing.T) {
	if *tenants == 0 {
		t.Skip("it takes minutes: pass -tenants 500")
	}
	r := newRun(t, 1)
	r.addTenants(t, *tenants)
	r.addDenseViews(t, *dense, *tenants)
	first := r.app.Snapshot().Catalog.NextID()
	for i, k := range allKinds {
		if uint64(i+1) < *firstSeed {
			continue
		}
		p := Program{
			{"typed rows", table, other, 4, 4, 2, 1, NewBlock},
			{"typed rows", stream, other, 4, 4, 2, 1, SameBlock},
			{"all columns", table, other, 4, 4, 2, 1, NewBlock},
			{k.name, table, other, 4, 4, 2, 4, OneTx},
			{k.name, table, other, 4, 4, 2, 400, NewBlock},
		}
		var f Finding
		for run := 0; run == 0 || run < 2 && f.Failed(); run++ {
			blocks, err := r.execute(p)
			if err != nil {
				t.Fatal(err)
			}
			if f = worstOf(p, blocks, 1); f.Failed() {
				f = worstOf(p, blocks, slowdown())
			}
			r.dropFrom(t, first)
		}
		if t.Logf("seed %d, %s: %v", i+1, k.name, &f.Block); f.Failed() {
			t.Errorf("%v", &f)
		}
	}
}
