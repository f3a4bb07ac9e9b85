package replicated

import (
	"math"

	"weir/ledger"
	"weir/ledger/tree"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/state"
)

// PageMeter charges the transactions of a block for the pages in which they look up keys, begin
// scans and write. The rows that a scan visits pay for its further leaves.
//
// A lookup costs a few units, but thirty times as much time if its leaf is not in memory. Whether
// it is differs between nodes, so each page costs as much as reading and copying it, once in a
// block. A nil PageMeter counts nothing.
type PageMeter struct {
	budget **batch.Budget
	rules  *protocol.Rules // an upgrade changes them at the start of its block
	pins   *tree.Pins
	paths  map[ledger.Unit]unitPaths

	charged, limit int64 // bytes since Begin
	leaves         int   // see legacyCountLeaf
}

// unitPaths are paths in the tree that a unit had when the first of them was counted.
type unitPaths struct {
	*tree.PathSet
	tree *tree.Tree
}

// NewPageMeter returns a meter that charges whichever budget *budget points to at the time.
func NewPageMeter(rules *protocol.Rules, budget **batch.Budget) *PageMeter {
	return &PageMeter{
		budget: budget, rules: rules, paths: map[ledger.Unit]unitPaths{}, limit: math.MaxInt64,
	}
}

// PinTo keeps the pages that have been paid for in memory.
func (m *PageMeter) PinTo(pins *tree.Pins) { m.pins = pins }

// Forget makes all pages cost their price again.
func (m *PageMeter) Forget() { clear(m.paths) }

// Begin starts a transaction, whose budget is exhausted if its pages cost more than the given work.
func (m *PageMeter) Begin(limit uint64) {
	m.charged, m.limit = 0, int64(min(limit, math.MaxInt64/batch.UnitBytes))*batch.UnitBytes
}

// End returns the work of the pages since Begin, and whether it has exceeded the limit.
func (m *PageMeter) End() (work uint64, exceeded bool) {
	exceeded, m.limit = m.charged > m.limit, math.MaxInt64
	return uint64(m.charged / batch.UnitBytes), exceeded
}

// meteredTree is a tree whose pages are counted. The zero value counts nothing.
type meteredTree struct {
	meter *PageMeter
	unit  ledger.Unit
	tree  *tree.Tree
}

func (m *PageMeter) on(u ledger.Unit, r state.Reader) meteredTree {
	if t, ok := r.(*tree.Tree); ok && m != nil {
		return meteredTree{m, u, t}
	}
	return meteredTree{}
}

// Reader returns a reader that counts its reads of the unit u, which r reads.
func (m *PageMeter) Reader(u ledger.Unit, r state.Reader) state.Reader {
	if t := m.on(u, r); t.meter != nil && !m.rules.Has(legacy.UnmeteredLeafReads) {
		return &t
	}
	return r
}

// MeterPages makes m count the pages of the overlay's base, which is the unit u. Temporary tables
// and the rows of a light node have no pages.
func (o *Overlay) MeterPages(m *PageMeter, u ledger.Unit) {
	o.pages, o.legacyPaths = m.on(u, o.base), nil
}

// ChargePages charges for the pages that a write to key will copy.
func (o *Overlay) ChargePages(key []byte) {
	switch {
	case o.pages.meter == nil || !o.metered():
	case o.pages.meter.rules.Has(legacy.FreeLookups):
		o.legacyChargePages(key)
	default:
		o.pages.count(key, o.lookedUp(key))
	}
}

// count charges for the new pages on the path of a key. known is its Lookup, or nil.
func (t *meteredTree) count(key []byte, known *tree.Lookup) {
	m := t.meter
	if m == nil || len(key) == 0 || !(*m.budget).Meters() || m.rules.Has(legacy.UnmeteredLeafReads) {
		return
	}
	paths, ok := m.paths[t.unit]
	if !ok {
		paths = unitPaths{t.tree.NewPathSet(), t.tree}
		if m.paths[t.unit] = paths; !m.rules.Has(legacy.FreeLookups) {
			paths.LeastLeaf = LeafPrices(*m.rules).Least
			paths.PinTo(m.pins)
		}
	}
	var added int64
	if known != nil && paths.tree == t.tree {
		added = paths.AddKnown(known)
	} else {
		added = paths.Add(key)
	}
	switch {
	case added == 0:
	case m.rules.Has(legacy.FreeLookups):
		m.legacyCountLeaf()
	default:
		m.charge(added)
	}
}

func (m *PageMeter) charge(bytes int64) {
	budget := *m.budget
	if m.charged += bytes; m.charged > m.limit {
		bytes = budget.Bytes + 1
	}
	budget.Charge(0, bytes)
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
