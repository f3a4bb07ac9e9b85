package blockfuzz

import (
	"fmt"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// The table of these tests has even ids, and a leaf of about 8 KiB for every 24 rows.
const (
	storedRows = 24_000
	leafWork   = 8 << 10 / batch.UnitBytes
)

func (r *run) fillTable(t *testing.T, ddl string) {
	r.must(t, "CREATE TABLE t (id int PRIMARY KEY, x text)"+ddl)
	for i := 0; i < storedRows; i += 600 {
		r.must(t, fmt.Sprintf(
			"INSERT INTO t SELECT 2 * g, repeat('x', 250) FROM generate_series(%d, %d) g", i, i+599))
	}
}

// insertEvery returns a statement that inserts n short rows, with ids from first in steps.
func insertEvery(first, step, n int) string {
	return fmt.Sprintf("INSERT INTO t SELECT %d + %d * g FROM generate_series(0, %d) g",
		first, step, n-1)
}

func TestScatteredWritesPayForTheirLeaves(t *testing.T) {
	const n, index = 200, "; CREATE INDEX ON t (id)"
	for name, c := range map[string]struct {
		ddl, later    string
		tables, views uint64 // trees
	}{
		"table":   {"", "", 1, 0},
		"indexes": {index + index, "", 3, 0},
		"blinded": {"; ALTER TABLE t SET (blinded = true)", "", 2, 0},
		"filling": {"", index[1:], 2, 0},
		"view":    {"; CREATE MATERIALIZED VIEW v AS TABLE t; CREATE INDEX ON v (id)", "", 1, 2},
	} {
		r := newRun(t, 10)
		if r.fillTable(t, c.ddl); c.later != "" {
			r.must(t, c.later)
		}
		b := r.must(t, insertEvery(1, 60, n))
		if least := uint64(n * leafWork * 3 / 4); b.TxWork < c.tables*least || b.Work < c.views*least {
			t.Errorf("%s: scattered rows: %v", name, b)
		}
		dense := r.must(t, insertEvery(3*storedRows, 1, n))
		if name != "blinded" && dense.TxWork+dense.Work > (b.TxWork+b.Work)/2 {
			t.Errorf("%s: adjacent rows: %v; scattered rows: %v", name, dense, b)
		}
	}
}

func TestScatteredWritesStopBeforeTheirLeavesAreCopied(t *testing.T) {
	longtest.Require(t, "fills 32 indexes of a large table")
	const indexes, n = 16, storedRows / 24
	const copied = (1 + indexes) * n * 8 << 10
	r := newRun(t, 12)
	r.fillTable(t, strings.Repeat("; CREATE INDEX ON t (id)", indexes))
	if b := r.try(t, insertEvery(1, 48, n)); b.Txs[0].Rejected == nil || b.Allocated > copied/4 {
		t.Errorf("table: %v", b)
	}

	r = newRun(t, 12)
	r.fillTable(t, "; CREATE MATERIALIZED VIEW v AS TABLE t"+
		strings.Repeat("; CREATE INDEX ON v (id)", indexes))
	status := func() catalog.Status {
		s := r.app.Snapshot().State()
		return *s.Status[s.Catalog.Lookup("v").ID]
	}
	if st := status(); st.State != catalog.Live {
		t.Fatalf("adjacent rows have stopped the view: %+v", st)
	}
	b := r.must(t, insertEvery(1, 48, n))
	if st := status(); st.State == catalog.Live || b.Allocated > copied/3 {
		t.Errorf("view: %+v after %v", st, b)
	}
}

// Without checkpoints, a backfill would have to fit in memory.
func TestBackfillsLeadToCheckpoints(t *testing.T) {
	longtest.Require(t, "fills 16 indexes of a large table")
	const indexes = 16
	r := newRun(t, 1)
	r.must(t, "CREATE TABLE t (id int PRIMARY KEY, x text)",
		"INSERT INTO t SELECT g, repeat('x', 220) FROM generate_series(1, 70000) g")
	before := r.app.Durable()
	r.must(t, strings.Repeat("; CREATE INDEX ON t (id)", indexes)[1:])
	for r.app.Durable() == before {
		if r.last.FillRows == 0 {
			t.Fatalf("%d indexes were filled without a checkpoint", indexes)
		}
		if err := r.block(nil); err != nil {
			t.Fatal(err)
		}
	}
}
