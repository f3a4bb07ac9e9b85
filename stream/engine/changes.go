package engine

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"weir/stream/state"
)

// StreamID names one stream of saved entries.
type StreamID struct {
	Relation uint32
	Stream   int
}

// Compare orders streams as Save does.
func (id StreamID) Compare(o StreamID) int {
	return cmp.Or(cmp.Compare(id.Relation, o.Relation), cmp.Compare(id.Stream, o.Stream))
}

// SaveChanges visits what turns the entries of the last Saved or Load into those of Save, in the
// order of Save: net, an entry that is equal in both is left out, and a nil value means that the
// key is gone. The slices never change, and may be kept.
//
// What is stored follows Save exactly if the caller
//
//   - forgets every stored stream that Gone lists: its entries are not visited;
//   - applies the changes of each other stream to what it has stored under that id, or to
//     nothing;
//   - calls Saved when what it stored is the state to go on from, with no step between.
//
// The comparison is with what was saved under the same id, whatever became of the view since: one
// that was suspended, resumed, refilled, or dropped and defined anew under its id differs from
// what is stored like any other.
func (e *Engine) SaveChanges(visit func(relation uint32, stream int, key, value []byte)) {
	e.streams(func(s StreamID, v state.Version) {
		v.Changes(e.saved[s], func(key, value []byte) { visit(s.Relation, s.Stream, key, value) })
	})
}

// Gone lists the streams that had entries when Saved or Load came last and have none, ascending. A
// stream without entries is not one: whether a view is empty, suspended, dropped or was never there
// makes no difference to what is stored.
func (e *Engine) Gone() []StreamID {
	left := maps.Clone(e.saved)
	e.streams(func(s StreamID, _ state.Version) { delete(left, s) })
	return slices.SortedFunc(maps.Keys(left), StreamID.Compare)
}

// Saved makes the accepted state the one that SaveChanges compares with.
func (e *Engine) Saved() {
	saved := make(map[StreamID]state.Version, len(e.saved))
	e.streams(func(s StreamID, v state.Version) { saved[s] = v })
	e.saved = saved
}

// streams visits the accepted version of every stream that has entries, in the order of Save.
func (e *Engine) streams(visit func(StreamID, state.Version)) {
	some := func(id uint32, stream int, v state.Version) {
		if v.Len() > 0 {
			visit(StreamID{id, stream}, v)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(e.rels)) {
		v := e.rels[id].view
		if v != nil && v.reason == "" {
			for i, s := range v.prog.Circuit.States() {
				some(id, i, s.Accepted())
			}
		}
		some(id, opMarks, e.markVersion(id))
		if v != nil && v.fill != nil {
			some(id, opCursors, versionOf(v.fill.encode()))
		}
	}
}

// markVersion is the version of a relation's marks: the one that is saved, as long as they stay.
// Most do in most blocks, of each of which the changes are asked for.
func (e *Engine) markVersion(id uint32) state.Version {
	marks, saved := e.marks[id], e.saved[StreamID{id, opMarks}]
	same := marks != nil
	saved.Each(func(_, value []byte) {
		same = same && len(value) == 8*len(marks)
		for i := 0; same && i < len(marks); i++ {
			same = binary.BigEndian.Uint64(value[8*i:]) == uint64(marks[i])
		}
	})
	if same && saved.Len() > 0 {
		return saved
	}
	return versionOf(encodeMarks(marks))
}

// versionOf is a version of a few entries.
func versionOf(entries []state.Change) state.Version {
	var r state.Runs
	r.Apply(entries)
	return r.Version()
}

// encodeMarks are the entries of a relation's marks: one, or none.
func encodeMarks(marks []int64) []state.Change {
	if marks == nil {
		return nil
	}
	b := make([]byte, 0, 8*len(marks))
	for _, w := range marks {
		b = binary.BigEndian.AppendUint64(b, uint64(w))
	}
	return []state.Change{{Key: []byte{0}, Value: b}}
}

// encode are the entries of a backfill: one that says that there is one, then its cursors.
func (f *fill) encode() []state.Change {
	out := []state.Change{{Key: []byte{0}, Value: []byte{0}}}
	for _, in := range slices.Sorted(maps.Keys(f.at)) {
		out = append(out, state.Change{
			Key: binary.BigEndian.AppendUint32([]byte{1}, in), Value: f.at[in].append(nil),
		})
	}
	return out
}
