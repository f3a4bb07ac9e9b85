package replicated

import (
	"bytes"
	"fmt"
	"testing"

	"weir/ledger"
	"weir/ledger/tree"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/state"
)

// leafKey cycles through the keys of more leaves than are recent.
func leafKey(i int) []byte { return fmt.Appendf(nil, "\x10%05d", 1+i%(recentLeaves+1)) }

// eachWayToRead calls test for each kind of read, in a tree of one row for each leaf. The budget is
// charged only for pages.
func eachWayToRead(
	t *testing.T, version uint32, test func(*testing.T, *PageMeter, *batch.Budget, func(leaf int)),
) {
	value := bytes.Repeat([]byte{1}, 5000)
	var rows []tree.Change
	for i := range recentLeaves + 1 {
		rows = append(rows, tree.Change{Key: leafKey(i), Value: value})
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
			m := NewPageMeter(new(protocol.For(version)), &budget)
			r := m.Reader(ledger.Unit{}, base)
			if o := NewOverlay(base); overlaid {
				o.MeterPages(m, ledger.Unit{})
				r = o
			}
			t.Run(name, func(t *testing.T) {
				test(t, m, budget, func(leaf int) { read(r, leafKey(leaf)) })
			})
		}
	}
}

func TestLeavesAreChargedBeyondTheFreeOnes(t *testing.T) {
	eachWayToRead(t, 4, func(t *testing.T, _ *PageMeter, budget *batch.Budget, read func(int)) {
		before := budget.Bytes
		for i := range FreeLeaves {
			read(i)
		}
		if read(FreeLeaves - 2); budget.Bytes != before {
			t.Errorf("free and recent leaves cost %d bytes", before-budget.Bytes)
		}
		if read(FreeLeaves); budget.Bytes != before-LeafBytes {
			t.Errorf("the next leaf costs %d bytes", before-budget.Bytes)
		}
	})
}

func TestLeavesAreChargedOnceUpToTheLimit(t *testing.T) {
	const leafWork = tree.FullLeaf / batch.UnitBytes
	eachWayToRead(t, 5, func(t *testing.T, m *PageMeter, budget *batch.Budget, read func(int)) {
		read(1) // with the inner pages that the next leaves share
		before := budget.Bytes
		m.Begin(2 * leafWork)
		for _, leaf := range []int{2, 3, 1, 2} {
			read(leaf)
		}
		if work, exceeded := m.End(); work != 2*leafWork || exceeded ||
			budget.Bytes != before-2*tree.FullLeaf {
			t.Errorf("two leaves cost %d units and %d bytes", work, before-budget.Bytes)
		}
		m.Begin(leafWork - 1)
		read(4)
		if _, exceeded := m.End(); !exceeded || !budget.Gone() {
			t.Errorf("a leaf beyond the limit leaves %+v", budget)
		}
	})
}
