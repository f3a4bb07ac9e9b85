package operator

import (
	"encoding/binary"

	"weir/stream/batch"
	"weir/stream/state"
)

// Keyed is a delta sorted by join key. Each entry is encoded as a key of the operator's state.
type Keyed struct {
	Batch       *batch.Batch
	Entries     *Entries
	Cuts        []uint32 // for each entry, the length of its bucket and join key
	Order       []int32  // the consolidated entries in ascending order
	NullKeyRows []int32  // rows that cannot match because their key has a NULL
}

// AddTo adds the weights of the consolidated entries to a state, and returns the resulting writes.
// They are valid until the next call for the same Entries.
func (k Keyed) AddTo(r *state.Runs) []state.Change {
	if len(k.Order) == 0 {
		return nil
	}
	clear(k.Entries.writes) // stale ones would keep an outgrown arena in memory
	k.Entries.writes = Resize(k.Entries.writes, len(k.Order))
	writes := k.Entries.writes
	for i, at := range k.Order {
		writes[i].Key = k.Entries.Key(at)
	}
	arena := make([]byte, 0, 2*len(writes))
	r.Complete(writes, func(i int, stored []byte) {
		if k.Entries.ctx != nil {
			k.Entries.ctx.Tick()
		}
		if w := k.Entries.Weights[k.Order[i]] + WeightOf(stored); w != 0 {
			start := len(arena)
			arena = binary.AppendVarint(arena, w)
			writes[i].Value = arena[start:len(arena):len(arena)]
		}
	})
	return writes
}

// Group returns the prefix of an entry that consists of its bucket and join key.
func (k Keyed) Group(at int32) []byte { return k.Entries.Key(at)[:k.Cuts[at]] }

// Prefetch loads the state chunks that are needed to look up the entries' groups in v.
func (k Keyed) Prefetch(v state.Version) {
	v.Prefetch(len(k.Order), func(i int) []byte { return k.Group(k.Order[i]) })
}

// PrefetchEntries is like Prefetch for callers that seek to the entries themselves rather than to
// the start of their groups.
func (k Keyed) PrefetchEntries(v state.Version) {
	v.Prefetch(len(k.Order), func(i int) []byte { return k.Entries.Key(k.Order[i]) })
}

// Keys returns the keys of the consolidated entries.
func (k Keyed) Keys() [][]byte {
	keys := make([][]byte, len(k.Order))
	for i, at := range k.Order {
		keys[i] = k.Entries.Key(at)
	}
	return keys
}
