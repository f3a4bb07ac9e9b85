package replicated

import (
	"maps"
	"sync"

	"weir/stream/catalog"
)

// readOnlyState is the lazily built result of Snapshot.State.
type readOnlyState struct {
	once sync.Once
	x    *State
}

// State returns the in-memory state as of the snapshot, for executing statements on it. It is
// shared and must not be modified. Its streams have no producers; use Watermarks instead.
func (s *Snapshot) State() *State {
	s.readOnly.once.Do(func() {
		x := &State{
			Rules: s.rules, Params: s.params, Catalog: s.Catalog, Engine: s.queries,
			Relations: maps.Clone(s.rels), Status: make(map[uint32]*catalog.Status, len(s.statuses)),
			Segments: make(map[uint32]*Segments, len(s.marks)),
			Indexes:  make(map[uint32][]*Index, len(s.indexes)),
			Memo:     s.memo,
			marked:   []uint32{}, // or Marked would write it
		}
		//weir:unordered copies one map into another
		for id, r := range x.Relations {
			if r.Producers != nil {
				clone := *r
				clone.Producers, x.Relations[id] = nil, &clone
			}
			if r.Def.Kind == catalog.Stream {
				x.Segments[id] = &Segments{Erased: s.erased[id]}
			}
		}
		//weir:unordered copies one map into another
		for id, st := range s.statuses {
			x.Status[id] = &st
		}
		//weir:unordered copies one map into another
		for id, list := range s.indexes {
			for _, def := range list {
				x.Indexes[id] = append(x.Indexes[id], &Index{Def: def})
			}
		}
		s.readOnly.x = x
	})
	return s.readOnly.x
}

// Marks returns the effective watermarks of all streams, keyed by Relation.Marked.
func (s *Snapshot) Marks() map[uint32][]int64 {
	out := make(map[uint32][]int64, len(s.marks))
	//weir:unordered copies one map into another
	for id := range s.marks {
		out[s.rels[id].Marked] = s.Watermarks(id)
	}
	return out
}
