package operator

import (
	"encoding/binary"

	"weir/stream/batch"
	"weir/stream/state"
)

// Keyed is a delta in the order of its join keys: entry k has the bytes of a key of the run.
type Keyed struct {
	Batch   *batch.Batch
	Entries *Entries
	Cuts    []uint32 // per entry: where its bucket and join key end
	Order   []int32  // netted entries, ascending
	Apart   []int32  // rows that match nothing because of a NULL
}

// AddTo adds the sorted, netted entries to a run and returns the net writes.
func (k Keyed) AddTo(r *state.Runs) []state.Change {
	writes := make([]state.Change, len(k.Order))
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

// Group is the bucket and join key of an entry.
func (k Keyed) Group(at int32) []byte { return k.Entries.Key(at)[:k.Cuts[at]] }

// Announce tells a version that the groups of the entries will be sought in it.
func (k Keyed) Announce(v state.Version) {
	v.Announce(len(k.Order), func(i int) []byte { return k.Group(k.Order[i]) })
}

// AnnounceEntries is Announce for whoever seeks near the entries, not where their groups begin.
func (k Keyed) AnnounceEntries(v state.Version) {
	v.Announce(len(k.Order), func(i int) []byte { return k.Entries.Key(k.Order[i]) })
}

// Keys returns the keys of the netted entries.
func (k Keyed) Keys() [][]byte {
	keys := make([][]byte, len(k.Order))
	for i, at := range k.Order {
		keys[i] = k.Entries.Key(at)
	}
	return keys
}
