package replicated

import (
	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/state"
)

// Index is an index of the catalog with how far it has been filled.
//
// Invariant: between batches of its relation it has exactly the rows whose key is at most Read; of
// one that is not filling, every row.
type Index struct {
	Def     *catalog.Index
	Filling bool
	Read    []byte // empty before the first row
}

// Limit is what index.Moves.Of asks for.
func (k *Index) Limit() []byte {
	if !k.Filling {
		return nil
	}
	return append([]byte{}, k.Read...)
}

// Decoder reads the entries of a relation as it is defined now.
func (x *State) Decoder(id uint32) index.Decode {
	d, err := index.Decoder(x.Relations[id].Def)
	invariant.Check(err == nil, "the columns of relation %d: %v", id, err)
	return d
}

// loadIndexes restores the indexes of the catalog.
func (x *State) loadIndexes(fills map[uint32][]byte) {
	all := x.Catalog.Indexes(0)
	for _, s := range x.Catalog.Successors() {
		all = append(all, x.Catalog.Indexes(s.ID)...)
	}
	for _, def := range all {
		read, filling := fills[def.ID]
		x.Indexes[def.Of] = append(x.Indexes[def.Of],
			&Index{Def: def, Filling: filling, Read: read})
	}
}

// liveIndexes lists the indexes by relation that have every row.
func (x *State) liveIndexes() map[uint32][]*catalog.Index {
	out := make(map[uint32][]*catalog.Index, len(x.Indexes))
	//weir:unordered copies one map into another
	for id, list := range x.Indexes {
		for _, k := range list {
			if !k.Filling {
				out[id] = append(out[id], k.Def)
			}
		}
	}
	return out
}

// Indexes are the indexes of a relation that have every row of it, in the order of their ids.
func (s *Snapshot) Indexes(relation uint32) []*catalog.Index { return s.indexes[relation] }

// Key returns the columns of a relation's key by which readers narrow what they read. In a network
// of version 1 there are none: programs of its release verify evidence that rests on whole keys
// alone.
func (s *Snapshot) Key(relation uint32) []int {
	if !s.rules.Members {
		return nil
	}
	return s.Catalog.ByID(relation).Key
}

// Index reads the entries of an index.
func (s *Snapshot) Index(id uint32) state.Reader { return s.Version.Reader(units.Index(id)) }
