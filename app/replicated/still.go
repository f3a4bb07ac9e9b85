package replicated

import (
	"maps"
	"sync"

	"weir/stream/catalog"
)

// stillState is made when somebody asks for it, and then shared.
type stillState struct {
	once sync.Once
	x    *State
}

// State is the state in memory as it was after the block, for those who run statements over it
// without changing it. Nobody may. Its streams have no producers: see Watermarks.
func (s *Snapshot) State() *State {
	s.still.once.Do(func() {
		x := &State{
			Rules: s.rules, Params: s.params, Catalog: s.Catalog, Engine: s.queries,
			Relations: maps.Clone(s.rels), Status: make(map[uint32]*catalog.Status, len(s.statuses)),
			Segments: make(map[uint32]*Segments, len(s.marks)),
			Indexes:  make(map[uint32][]*Index, len(s.indexes)),
		}
		//weir:unordered copies one map into another
		for id, r := range x.Relations {
			if r.Producers != nil {
				still := *r
				still.Producers, x.Relations[id] = nil, &still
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
		s.still.x = x
	})
	return s.still.x
}

// Marks are the watermarks of all streams as they are used, by the relation that shows their rows
// under them.
func (s *Snapshot) Marks() map[uint32][]int64 {
	out := make(map[uint32][]int64, len(s.marks))
	//weir:unordered copies one map into another
	for id := range s.marks {
		out[s.rels[id].Marked] = s.Watermarks(id)
	}
	return out
}
