package replicated

import (
	"bytes"
	"slices"

	"github.com/google/btree"

	"weir/stream/batch"
	"weir/stream/state"
)

// Overlay is one keyspace while a block is applied: the version of the last block, and the net
// writes since. Writes can be taken back to a mark, so that a transaction that fails half-way
// leaves nothing behind.
//
// Invariant: cur holds exactly the keys written since base, nil meaning deleted; undoing to mark
// 0 empties it.
type Overlay struct {
	base    state.Reader
	cur     map[string][]byte
	journal []write
	queued  []queuedWrite // come after those of the journal: see Queue
	size    int64         // see Size
	absent  []byte        // base has no key from this one on; nil: not known

	keys    *btree.BTreeG[string] // those of cur that journal[:indexed] wrote; nil before a scan
	indexed int
	gaps    *btree.BTreeG[gap] // disjoint; nil: none

	budget **batch.Budget // see ChargeTo
}

// write remembers what a key was before it was written.
type write struct {
	key     string
	before  []byte
	present bool // the key was in cur
}

// queuedWrite is a write that is not in cur yet.
type queuedWrite struct{ key, value []byte }

// NewOverlay is one without writes.
func NewOverlay(base state.Reader) *Overlay {
	return &Overlay{base: base, cur: map[string][]byte{}}
}

// ChargeTo makes reads and writes draw on the budget that a variable has at the time, if that is
// metered.
func (o *Overlay) ChargeTo(budget **batch.Budget) { o.budget = budget }

func (o *Overlay) metered() bool { return o.budget != nil && (*o.budget).Meters() }

func (o *Overlay) charge(work, bytes int64) {
	if o.budget != nil {
		(*o.budget).Charge(work, bytes)
	}
}

// Get returns the value of key, nil if it is absent. The result must not be changed.
func (o *Overlay) Get(key []byte) []byte {
	o.dequeue()
	if v, ok := o.cur[string(key)]; ok {
		o.charge(0, int64(len(key)+len(v)))
		return v
	}
	if o.absent != nil && bytes.Compare(key, o.absent) >= 0 {
		return nil
	}
	var out []byte
	o.base.ProbeSorted([][]byte{key}, func(_ int, v []byte) { out = bytes.Clone(v) })
	o.charge(ProbeWork, int64(len(key)+len(out)))
	return out
}

// Appends says that keys from this one on are about to be written. If base has none of them, Get
// need not ask it for each.
func (o *Overlay) Appends(from []byte) {
	none := true
	o.base.Scan(from, nil, func(_, _ []byte) bool {
		none = false
		return false
	})
	if none {
		o.absent = from
	}
}

// Set writes key; a nil value deletes it. The overlay keeps value.
func (o *Overlay) Set(key, value []byte) {
	o.dequeue()
	if o.metered() {
		work := int64(WriteWork)
		if _, again := o.cur[string(key)]; again {
			work = RewriteWork
		}
		o.charge(work, batch.KeptWeight*int64(len(key)+len(value)))
	}
	o.size += cost(len(key), value)
	o.set(string(key), value)
}

// Queue is Set for entries that are seldom read in their block, such as those of an index. They are
// put in place only if they are. The overlay keeps key too.
func (o *Overlay) Queue(key, value []byte) {
	o.charge(IndexWork, batch.KeptWeight*int64(len(key)+len(value)))
	o.size += cost(len(key), value)
	o.queued = append(o.queued, queuedWrite{key, value})
}

func (o *Overlay) dequeue() {
	if len(o.queued) == 0 {
		return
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

// cost is how much memory a write takes, about.
func cost(keyLength int, value []byte) int64 { return int64(keyLength+len(value)) + 128 }

// Size is how much memory all writes take, about: also those that later ones have replaced.
func (o *Overlay) Size() int64 { return o.size }

// Mark is a point to which Undo can return.
func (o *Overlay) Mark() int { return len(o.journal) + len(o.queued) }

// Since visits the keys that were written since the mark, some more than once: none if what came
// before it has been taken back, too.
func (o *Overlay) Since(mark int, visit func(key string)) {
	o.dequeue()
	for _, w := range o.journal[min(mark, len(o.journal)):] {
		visit(w.key)
	}
}

// InBase reports whether a key was there before all writes.
func (o *Overlay) InBase(key string) (found bool) {
	o.base.ProbeSorted([][]byte{[]byte(key)}, func(_ int, v []byte) { found = v != nil })
	return found
}

// Undo takes back every write since the mark.
func (o *Overlay) Undo(mark int) {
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

// Net returns the writes as one sorted batch. Deletions of keys that base does not hold, and
// writes of what base holds already, are left out, so that equal state gives an equal batch.
func (o *Overlay) Net() []state.Change {
	o.dequeue()
	keys, size := make([]string, 0, len(o.cur)), 0
	for _, w := range o.journal { // rows often come in the order of their keys, which sorts at once
		if !w.present {
			keys, size = append(keys, w.key), size+len(w.key)
		}
	}
	slices.Sort(keys)
	probe, arena := make([][]byte, len(keys)), make([]byte, 0, size)
	for i, k := range keys {
		arena = append(arena, k...)
		probe[i] = arena[len(arena)-len(k) : len(arena) : len(arena)]
	}
	out := make([]state.Change, 0, len(keys))
	o.base.ProbeSorted(probe, func(i int, old []byte) {
		v := o.cur[keys[i]]
		if (v == nil) == (old == nil) && bytes.Equal(v, old) {
			return
		}
		out = append(out, state.Change{Key: probe[i], Value: v})
	})
	return out
}

// Probe implements the state interfaces of app/auth and app/lane. It cannot fail.
func (o *Overlay) Probe(key []byte) (value []byte, found bool, err error) {
	v := o.Get(key)
	return v, v != nil, nil
}

// Delete implements the state interfaces of app/auth and app/lane.
func (o *Overlay) Delete(key []byte) { o.Set(key, nil) }

// Keys lists the keys with a prefix, in order.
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

// Restore writes to past, which stands on o, what the keys that o has written since a mark were
// before. It returns the mark for the next time: past is how things stood at the first one.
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
