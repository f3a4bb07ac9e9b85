package operator

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/state"
)

// tryAppend is the fast path for a delta that only inserts rows, with ascending keys, into a key
// range in which the relation has no rows. This is typical for rows from a stream, and needs no
// sorting, grouping or probing. ok is false for any other delta.
func (m *sinkMemory) tryAppend(b *batch.Batch, stored state.Reader) (_ Written, ok bool) {
	e := &m.entries
	n := int32(e.Len())
	if n == 0 || int(n) != b.Len {
		return Written{}, false
	}
	w := Written{}
	for i := range n {
		if e.Weights[i] <= 0 || i > 0 && bytes.Compare(e.Key(i-1), e.Key(i)) >= 0 {
			return Written{}, false
		}
		w.Weight += e.Weights[i]
	}
	ok = true
	stored.Scan(e.Key(0), append(bytes.Clone(e.Key(n-1)), 0), func(_, _ []byte) bool {
		ok = false
		return false
	})
	if !ok {
		return Written{}, false
	}
	w.Changes = m.changes[:n]
	arena, rows := m.arena, row.NewEncoder(b.Cols)
	for i := range n {
		start := len(arena)
		arena = rows.Append(binary.AppendUvarint(arena, uint64(e.Weights[i])), int(i))
		w.Changes[i].Key, w.Changes[i].Value = e.Key(i), arena[start:len(arena):len(arena)]
	}
	w.Delta = &batch.Batch{Cols: b.Cols, Len: b.Len, AppendOnly: true}
	w.Delta.Weights = slices.Clone(e.Weights)
	return w, true
}
