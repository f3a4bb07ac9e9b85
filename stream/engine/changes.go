package engine

import (
	"bytes"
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

// ChangedStream is a stream whose entries may differ from the saved ones.
type ChangedStream struct {
	StreamID
	now, saved state.Version
}

// ChangedStreams returns the streams whose entries may differ from those of the last Saved or Load,
// in the order of Save.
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
func (e *Engine) ChangedStreams() (out []ChangedStream) {
	for _, id := range e.Changed() {
		for _, s := range e.streams(id) {
			out = append(out, ChangedStream{StreamID{id, s.stream}, s.version, e.saved.find(id, s.stream)})
		}
	}
	return out
}

// Changes visits the entries that differ from the saved ones. A nil value means that the key is
// gone. The slices never change, and may be kept. Streams may be visited concurrently.
func (c *ChangedStream) Changes(visit func(key, value []byte)) { c.now.Changes(c.saved, visit) }

// Gone lists the streams that had entries when Saved or Load came last and have none, ascending. A
// stream without entries is not one: whether a view is empty, suspended, dropped or was never there
// makes no difference to what is stored.
func (e *Engine) Gone() (out []StreamID) {
	for _, id := range e.Changed() {
		now := savedStates{id: e.streams(id)}
		for _, s := range e.saved[id] {
			if now.find(id, s.stream).Len() == 0 {
				out = append(out, StreamID{id, s.stream})
			}
		}
	}
	slices.SortFunc(out, StreamID.Compare)
	return out
}

// Saved makes the accepted state the one that ChangedStreams compares with.
func (e *Engine) Saved() {
	for _, id := range e.Changed() {
		if list := e.streams(id); len(list) > 0 {
			e.saved[id] = list
		} else {
			delete(e.saved, id)
		}
		if n := e.StateEntries(id); n > 0 {
			e.entries[id] = n
		} else {
			delete(e.entries, id)
		}
	}
	e.base, e.dirty = nil, map[uint32]bool{}
}

// SavedAll is Saved after states were changed from outside: loaded, or evicted through Operators.
func (e *Engine) SavedAll() {
	//weir:unordered fills a set
	for id := range e.rels {
		e.dirty[id] = true
	}
	e.Saved()
}

// Changed lists the relations whose states or definitions may have changed since Saved, ascending.
func (e *Engine) Changed() []uint32 { return slices.Sorted(maps.Keys(e.dirty)) }

// savedStates are the streams that have entries, by relation.
type savedStates map[uint32][]savedStream

// savedStream is one version of a stream of entries.
type savedStream struct {
	stream  int
	version state.Version
	runs    *state.Runs // of an operator; nil for marks and cursors
}

func (s savedStates) find(relation uint32, stream int) state.Version {
	for _, x := range s[relation] {
		if x.stream == stream {
			return x.version
		}
	}
	return state.Version{}
}

// detachSaved keeps the saved states for RestoreSaved before they are changed.
func (e *Engine) detachSaved() {
	if e.base == nil {
		e.base, e.saved = e.saved, maps.Clone(e.saved)
	}
}

// RestoreSaved gives e the states that another engine had at its last Saved, whatever that one has
// done since. e must have the definitions and suspensions of that time, and no state. It takes time
// in proportion to the number of operators, not of entries. from must not be used again.
func (e *Engine) RestoreSaved(from *Engine) error {
	e.dropInstant()
	saved := from.saved
	if from.base != nil {
		saved = from.base
	}
	for _, id := range slices.Sorted(maps.Keys(saved)) {
		for _, s := range saved[id] {
			if err := e.restore(id, s); err != nil {
				return err
			}
		}
	}
	e.SavedAll()
	return nil
}

// ForkSaved returns the states as of the last Saved, for RestoreSaved of an engine that runs beside
// e. It must be called between blocks. store provides the chunks that e has evicted.
func (e *Engine) ForkSaved(store func(StreamID) state.Store) *Engine {
	fork := &Engine{saved: make(savedStates, len(e.saved))}
	//weir:unordered copies one map into another
	for id, list := range e.saved {
		list = slices.Clone(list)
		for i := range list {
			if s := &list[i]; s.runs != nil {
				s.version, s.runs = s.version.Fork(store(StreamID{id, s.stream})), &state.Runs{}
			}
		}
		fork.saved[id] = list
	}
	return fork
}

func (e *Engine) restore(id uint32, s savedStream) error {
	r := e.rels[id]
	switch {
	case r == nil:
		return ErrState
	case s.runs != nil:
		state.RunsOf(r.view.prog.Circuit.States()[s.stream]).Restore(s.runs, s.version)
		return nil
	}
	cur := s.version.Cursor()
	return e.loadStream(r, s.stream, func() (key, value []byte, ok bool) {
		if key, value = cur.Entry(); key != nil {
			key, value = bytes.Clone(key), bytes.Clone(value)
			cur.Next()
		}
		return key, value, key != nil
	})
}

// streams lists the accepted version of each stream of a relation that has entries, in the order of
// Save.
func (e *Engine) streams(id uint32) (out []savedStream) {
	r := e.rels[id]
	if r == nil {
		return nil
	}
	some := func(stream int, v state.Version, runs *state.Runs) {
		if v.Len() > 0 {
			out = append(out, savedStream{stream, v, runs})
		}
	}
	v := r.view
	if v != nil {
		for i, s := range v.prog.Circuit.States() {
			some(i, s.Accepted(), state.RunsOf(s))
		}
	}
	some(opMarks, e.markVersion(id), nil)
	if v != nil && v.fill != nil {
		some(opCursors, versionOf(v.fill.encode()), nil)
	}
	return out
}

// markVersion is the version of a relation's marks: the one that is saved, as long as they stay.
// Most do in most blocks, of each of which the changes are asked for.
func (e *Engine) markVersion(id uint32) state.Version {
	marks, saved := e.marks[id], e.saved.find(id, opMarks)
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
