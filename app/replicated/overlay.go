package replicated

import (
	"bytes"
	"slices"
	"sort"

	"weir/app/tx"
	"weir/internal/stages"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/state"
)

// Overlay is a write buffer over one unit during block execution. It combines the unit's version
// after the last block with the net writes since. An undo log can roll writes back to a mark, so
// that a transaction that fails midway leaves no trace.
//
// cur holds exactly the keys written since base, other than those that are still queued, with nil
// for a deletion. Undoing to mark 0 empties it.
type Overlay struct {
	base    state.Reader
	cur     map[string][]byte
	journal []write
	queued  []queuedWrite // ordered after those in journal; see Queue
	size    int64         // see Size
	changes uint64        // see Changes
	absent  []byte        // base has no key >= absent; nil if unknown
	// baseEnd is the least value that absent has had. Get does not use it, since its probes are
	// metered.
	baseEnd []byte
	// ascending is set while journal is empty and the keys in queued ascend; see ExpectAscending.
	ascending bool

	keys    orderedSet[string] // keys of cur written by journal[:indexed]; nil until a scan
	indexed int
	gaps    orderedSet[gap] // disjoint; may be nil

	budget **batch.Budget // see ChargeTo
	pages  meteredTree    // see MeterPages; Undo leaves it alone, as it does the budget
	ahead  []tree.Lookup  // see LookAhead

	legacyPaths *tree.PathSet // see legacyChargePages

	// Counts is for statistics, and must never affect replicated state. Undo leaves it alone, because
	// PostgreSQL too counts the rows of transactions that fail.
	Counts tx.WriteCounts
}

// write is an undo log record, with the previous value of a key.
type write struct {
	key     string
	before  []byte
	present bool // the key was in cur
}

// queuedWrite is a write that has not been applied to cur yet.
type queuedWrite struct{ key, value []byte }

// NewOverlay returns an empty overlay on base.
func NewOverlay(base state.Reader) *Overlay {
	return &Overlay{base: base, cur: map[string][]byte{}}
}

// ChargeTo charges each read and write to the budget that *budget points to at that time, if it is
// metered.
func (o *Overlay) ChargeTo(budget **batch.Budget) { o.budget = budget }

func (o *Overlay) metered() bool { return o.budget != nil && (*o.budget).Meters() }

func (o *Overlay) charge(work, bytes int64) {
	if o.budget != nil {
		(*o.budget).Charge(work, bytes)
	}
}

// Get returns the value of key, or nil if it is absent. The caller must not modify the result.
func (o *Overlay) Get(key []byte) []byte {
	if !o.follows(key) {
		o.dequeue()
	}
	known := o.lookedUp(key)
	if v, ok := o.cur[string(key)]; ok {
		o.charge(0, int64(len(key)+len(v)))
		return v
	}
	if o.absent != nil && bytes.Compare(key, o.absent) >= 0 {
		return nil
	}
	if o.pages.count(key, known); known != nil {
		o.charge(ProbeWork, int64(len(key)+len(known.Value)))
		return known.Value
	}
	out := o.fromBase(key)
	o.charge(ProbeWork, int64(len(key)+len(out)))
	return out
}

// Written returns the value that has been written to key, if any. It never reads the base.
func (o *Overlay) Written(key string) (value []byte, ok bool) {
	o.dequeue()
	value, ok = o.cur[key]
	return value, ok
}

// fromBase returns a copy of the value of key in base.
func (o *Overlay) fromBase(key []byte) []byte {
	if t, ok := o.base.(*tree.Tree); ok {
		return bytes.Clone(t.Get(key))
	}
	var out []byte
	o.base.ProbeSorted([][]byte{key}, func(_ int, v []byte) { out = bytes.Clone(v) })
	return out
}

// HintAppend announces that keys >= from are about to be written. If base has no such key, Get can
// skip its lookups there.
func (o *Overlay) HintAppend(from []byte) {
	none := true
	o.base.Scan(from, nil, func(_, _ []byte) bool {
		none = false
		return false
	})
	if none {
		if o.absent = from; o.baseEnd == nil || bytes.Compare(from, o.baseEnd) < 0 {
			o.baseEnd = from
		}
	}
}

// ExpectAscending announces n writes whose keys are likely to ascend. For as long as all keys do,
// they are only queued, and need neither a hash table nor a sort.
func (o *Overlay) ExpectAscending(n int) {
	if o.ascending = len(o.journal) == 0 && (o.ascending || len(o.queued) == 0); o.ascending {
		o.queued = slices.Grow(o.queued, n)
	} else {
		o.journal = slices.Grow(o.journal, n)
	}
}

// follows reports whether all writes are queued in key order, and key is above them.
func (o *Overlay) follows(key []byte) bool {
	n := len(o.queued)
	return o.ascending && (n == 0 || bytes.Compare(key, o.queued[n-1].key) > 0)
}

// Set writes key, or deletes it if value is nil. The overlay retains value.
func (o *Overlay) Set(key, value []byte) {
	if o.beginWrite(key, value) {
		o.queued = append(o.queued, queuedWrite{bytes.Clone(key), value})
	} else {
		o.set(string(key), value)
	}
}

// SetOwned is like Set, but may retain key too.
func (o *Overlay) SetOwned(key, value []byte) {
	if o.beginWrite(key, value) {
		o.queued = append(o.queued, queuedWrite{key, value})
	} else {
		o.set(string(key), value)
	}
}

// beginWrite accounts for a write, and reports whether it is to be queued.
func (o *Overlay) beginWrite(key, value []byte) (follows bool) {
	if follows = o.follows(key); !follows {
		o.dequeue()
	}
	if o.metered() {
		work := int64(WriteWork)
		if _, again := o.cur[string(key)]; again {
			work = RewriteWork
		}
		o.charge(work, batch.StoredByteWeight*int64(len(key)+len(value)))
		o.ChargePages(key)
	}
	o.size += cost(len(key), value)
	o.changes++
	return follows
}

// Queue is like Set, for entries that are rarely read in the same block, such as index entries. The
// write is applied lazily, on the next access. The overlay retains both key and value.
func (o *Overlay) Queue(key, value []byte) {
	o.charge(IndexWork, batch.StoredByteWeight*int64(len(key)+len(value)))
	o.ChargePages(key)
	o.size += cost(len(key), value)
	o.changes++
	o.queued, o.ascending = append(o.queued, queuedWrite{key, value}), false
}

func (o *Overlay) dequeue() {
	if len(o.queued) == 0 {
		return
	}
	if o.ascending {
		o.cur, o.ascending = make(map[string][]byte, cap(o.queued)), false
		o.journal = slices.Grow(o.journal, cap(o.queued))
	}
	for _, w := range o.queued {
		o.set(string(w.key), w.value)
	}
	o.queued = nil
}

func (o *Overlay) set(key string, value []byte) {
	before, present := o.cur[key]
	o.journal = append(o.journal, write{key, before, present})
	if value != nil {
		o.splitGap(key)
	}
	o.cur[key] = value
}

// cost returns the approximate memory use of a write.
func cost(keyLength int, value []byte) int64 { return int64(keyLength+len(value)) + 128 }

// Size returns the approximate memory use of all writes, including overwritten ones.
func (o *Overlay) Size() int64 { return o.size }

// Changes returns a number that grows whenever the overlay is written or rolled back.
func (o *Overlay) Changes() uint64 { return o.changes }

// Mark returns a position in the undo log, for Undo.
func (o *Overlay) Mark() int { return len(o.journal) + len(o.queued) }

// Since visits the keys written since mark, possibly more than once each. It visits none if the
// overlay has been rolled back past mark.
func (o *Overlay) Since(mark int, visit func(key string)) {
	o.dequeue()
	for _, w := range o.journal[min(mark, len(o.journal)):] {
		visit(w.key)
	}
}

// InBase reports whether key existed before all writes.
func (o *Overlay) InBase(key string) (found bool) {
	o.base.ProbeSorted([][]byte{[]byte(key)}, func(_ int, v []byte) { found = v != nil })
	return found
}

// Undo rolls back every write since mark.
func (o *Overlay) Undo(mark int) {
	if mark < o.Mark() {
		o.changes++
	}
	keep := max(0, mark-len(o.journal))
	for _, w := range o.queued[keep:] {
		o.size -= cost(len(w.key), w.value)
	}
	if o.queued = o.queued[:keep]; keep > 0 {
		return
	}
	for i := len(o.journal) - 1; i >= mark; i-- {
		w := o.journal[i]
		o.size -= cost(len(w.key), o.cur[w.key])
		if w.present {
			o.cur[w.key] = w.before
		} else {
			delete(o.cur, w.key)
			if i < o.indexed {
				o.keys.Delete(w.key)
			}
		}
		o.splitGap(w.key)
	}
	o.journal, o.indexed = o.journal[:mark], min(o.indexed, mark)
}

// Net returns the net changes as one sorted batch. It omits writes and deletions that leave base
// unchanged, so that equal states produce equal batches.
func (o *Overlay) Net() []state.Change { return o.NetWith(nil) }

// NetWith is Net for an overlay on the ledger, which subtasks of task search in parallel.
func (o *Overlay) NetWith(task *stages.Task) []state.Change {
	all := o.sorted()
	probe := make([][]byte, sort.Search(len(all), func(i int) bool {
		return o.baseEnd != nil && bytes.Compare(all[i].Key, o.baseEnd) >= 0
	}))
	for i := range probe {
		probe[i] = all[i].Key
	}
	unchanged := make([]bool, len(all))
	compare := func(i int, old []byte) {
		unchanged[i] = (all[i].Value == nil) == (old == nil) && bytes.Equal(all[i].Value, old)
	}
	o.probeBase(task, probe, compare)
	out := all[:0]
	for i := range all {
		if i >= len(probe) {
			compare(i, nil)
		}
		if !unchanged[i] {
			out = append(out, all[i])
		}
	}
	return out
}

// Writes returns the last write to each key in key order, whether or not it changes base. o may be
// nil.
func (o *Overlay) Writes() []state.Change {
	if o == nil {
		return nil
	}
	return o.sorted()
}

// sorted returns the last write to each key, in key order.
func (o *Overlay) sorted() []state.Change {
	if o.ascending {
		all := make([]state.Change, len(o.queued))
		for i, w := range o.queued {
			all[i] = state.Change{Key: w.key, Value: w.value}
		}
		return all
	}
	o.dequeue()
	keys, size := make([]string, 0, len(o.cur)), 0
	for _, w := range o.journal { // rows often arrive in key order, which makes the sort cheap
		if !w.present {
			keys, size = append(keys, w.key), size+len(w.key)
		}
	}
	slices.Sort(keys)
	all, arena := make([]state.Change, len(keys)), make([]byte, 0, size)
	for i, k := range keys {
		arena = append(arena, k...)
		all[i] = state.Change{Key: arena[len(arena)-len(k) : len(arena) : len(arena)], Value: o.cur[k]}
	}
	return all
}

// Probe implements the state interfaces of packages auth and lane. It cannot fail.
func (o *Overlay) Probe(key []byte) (value []byte, found bool, err error) {
	v := o.Get(key)
	return v, v != nil, nil
}

// Peek implements auth.Peeker. The caller must bound the number of calls by other, metered work.
func (o *Overlay) Peek(key []byte) bool {
	defer func(budget **batch.Budget) { o.budget = budget }(o.budget)
	o.budget = nil
	return o.Get(key) != nil
}

// Delete implements the state interfaces of packages auth and lane.
func (o *Overlay) Delete(key []byte) { o.Set(key, nil) }

// Keys returns the keys that start with prefix, in ascending order.
func (o *Overlay) Keys(prefix []byte) [][]byte {
	var out [][]byte
	o.Scan(prefix, nil, func(key, _ []byte) bool {
		if !bytes.HasPrefix(key, prefix) {
			return false
		}
		out = append(out, bytes.Clone(key))
		return true
	})
	return out
}

// ProbeSorted implements state.Reader.
func (o *Overlay) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i, k := range keys {
		visit(i, o.Get(k))
	}
}

// Wrote reports whether a key has been written.
func (o *Overlay) Wrote(key []byte) bool {
	o.dequeue()
	_, ok := o.cur[string(key)]
	return ok
}

// Restore writes to past, an overlay on o, the previous values of the keys that o has written since
// mark. It returns the mark for the next call. Across calls, past thus keeps showing the state as
// of the first mark.
func (o *Overlay) Restore(past *Overlay, mark int) int {
	o.dequeue()
	for _, w := range o.journal[mark:] {
		if _, ok := past.cur[w.key]; ok {
			continue
		}
		before := w.before
		if !w.present {
			o.base.ProbeSorted([][]byte{[]byte(w.key)}, func(_ int, v []byte) {
				before = bytes.Clone(v)
			})
		}
		past.Set([]byte(w.key), before)
	}
	return len(o.journal)
}
