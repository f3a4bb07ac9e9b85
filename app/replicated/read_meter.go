package replicated

import (
	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/state"
)

// A lookup costs a few units, but ten times as much time if its leaf is not in memory. Whether it
// is differs between nodes, so a block counts each leaf that it has not read recently.
const (
	// FreeLeaves is the number of leaves that a block reads without charge. It lets one statement
	// check a foreign key for as many rows as it may read, however large the parent is.
	FreeLeaves = 100_000
	// LeafBytes is charged for each further leaf.
	LeafBytes = 8 << 10
	// recentLeaves is the number of leaves after which all are counted anew. Otherwise a block could
	// cycle through more leaves than a cache holds, and pay for the first round only.
	recentLeaves = 8192
)

// ReadMeter counts the leaves in which the transactions of a block look up keys and begin scans.
// The rows that a scan visits pay for its further leaves. A nil ReadMeter counts nothing.
type ReadMeter struct {
	budget **batch.Budget
	recent map[ledger.Unit]readPaths
	leaves int
}

// readPaths are paths in the tree that a unit had when the first of them was read.
type readPaths struct {
	*tree.PathSet
	tree *tree.Tree
}

// NewReadMeter returns a meter that charges whichever budget *budget points to at the time.
func NewReadMeter(budget **batch.Budget) *ReadMeter {
	return &ReadMeter{budget: budget, recent: map[ledger.Unit]readPaths{}}
}

// meteredTree is a tree whose reads are counted. The zero value counts nothing.
type meteredTree struct {
	meter *ReadMeter
	unit  ledger.Unit
	tree  *tree.Tree
}

func (m *ReadMeter) on(u ledger.Unit, r state.Reader) meteredTree {
	if t, ok := r.(*tree.Tree); ok && m != nil {
		return meteredTree{m, u, t}
	}
	return meteredTree{}
}

// Reader returns a reader that counts its reads of the unit u, which r reads.
func (m *ReadMeter) Reader(u ledger.Unit, r state.Reader) state.Reader {
	if t := m.on(u, r); t.meter != nil {
		return &t
	}
	return r
}

// MeterReads makes m count the reads of the overlay's base, which is the unit u.
func (o *Overlay) MeterReads(m *ReadMeter, u ledger.Unit) { o.reads = m.on(u, o.base) }

// count counts the leaf of a key. known is its Lookup, or nil.
func (t *meteredTree) count(key []byte, known *tree.Lookup) {
	m := t.meter
	if m == nil || len(key) == 0 || !(*m.budget).Meters() {
		return
	}
	paths, ok := m.recent[t.unit]
	if !ok {
		paths = readPaths{t.tree.NewPathSet(), t.tree}
		m.recent[t.unit] = paths
	}
	var added int64
	if known != nil && paths.tree == t.tree {
		added = paths.AddKnown(known)
	} else {
		added = paths.Add(key)
	}
	if added == 0 {
		return
	}
	if m.leaves++; m.leaves%recentLeaves == 0 {
		clear(m.recent)
	}
	if m.leaves > FreeLeaves {
		(*m.budget).Charge(0, LeafBytes)
	}
}

func (t *meteredTree) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	t.tree.ProbeSorted(keys, func(i int, value []byte) {
		t.count(keys[i], nil)
		visit(i, value)
	})
}

func (t *meteredTree) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	t.count(lo, nil)
	t.tree.Scan(lo, hi, visit)
}

func (t *meteredTree) ScanBackward(lo, hi []byte, visit func(key, value []byte) bool) {
	t.count(hi, nil)
	t.tree.ScanBackward(lo, hi, visit)
}
