package replicated

import (
	"bytes"
	"fmt"
	"testing"

	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/state"
)

// TestLeavesAreChargedBeyondTheFreeOnes reads in each way, in a tree of one row for each leaf.
func TestLeavesAreChargedBeyondTheFreeOnes(t *testing.T) {
	key := func(i int) []byte { return fmt.Appendf(nil, "\x10%05d", 1+i%(recentLeaves+1)) }
	value := bytes.Repeat([]byte{1}, 5000)
	var rows []tree.Change
	for i := range recentLeaves + 1 {
		rows = append(rows, tree.Change{Key: key(i), Value: value})
	}
	base, err := tree.New().ApplyAs(tree.BySize, rows)
	if err != nil {
		t.Fatal(err)
	}
	stop := func(_, _ []byte) bool { return false }
	for name, read := range map[string]func(r state.Reader, key []byte){
		"lookup":   func(r state.Reader, k []byte) { r.ProbeSorted([][]byte{k}, func(int, []byte) {}) },
		"scan":     func(r state.Reader, k []byte) { r.Scan(k, nil, stop) },
		"backward": func(r state.Reader, k []byte) { state.ScanBackward(r, nil, k, stop) },
	} {
		for _, overlaid := range []bool{false, true} {
			budget := (&batch.Budget{Left: 1000}).Meter()
			m, before := NewReadMeter(&budget), budget.Bytes
			r := m.Reader(ledger.Unit{}, base)
			if o := NewOverlay(base); overlaid { // without ChargeTo, so that only leaves are charged
				o.MeterReads(m, ledger.Unit{})
				r = o
			}
			for i := range FreeLeaves {
				read(r, key(i))
			}
			if read(r, key(FreeLeaves-2)); budget.Bytes != before {
				t.Errorf("%s: free and recent leaves cost %d bytes", name, before-budget.Bytes)
			}
			if read(r, key(FreeLeaves)); budget.Bytes != before-LeafBytes {
				t.Errorf("%s: the next leaf costs %d bytes", name, before-budget.Bytes)
			}
		}
	}
}
