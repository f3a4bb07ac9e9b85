package replicated

import (
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/state"
)

// Index is an index definition with the progress of its backfill.
//
// Between changes to its relation, a backfilling index contains exactly the rows whose key is at
// most Read. Any other index contains every row.
type Index struct {
	Def     *catalog.Index
	Filling bool
	Read    []byte // empty before the first row
}

// Limit returns the backfill cursor for index.Moves.Of, or nil if the index is complete.
func (k *Index) Limit() []byte {
	if !k.Filling {
		return nil
	}
	return append([]byte{}, k.Read...)
}

// Decoder returns a decoder for the stored rows of a relation under its current definition.
func (x *State) Decoder(id uint32) index.Decode {
	d, err := index.Decoder(x.Relations[id].Def)
	invariant.Check(err == nil, "the columns of relation %d: %v", id, err)
	return d
}

// loadIndexes restores the indexes from the catalog and their backfill cursors.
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

// liveIndexes returns the fully backfilled indexes, by relation.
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

// Indexes returns the fully backfilled indexes of a relation, in id order.
func (s *Snapshot) Indexes(relation uint32) []*catalog.Index { return s.indexes[relation] }

// Satisfied implements engine.Constraints.
func (s *Snapshot) Satisfied(table uint32) bool {
	return s.Reader(units.KindMeta).Get(units.ValidationKey(table)) == nil
}

// Key returns the key columns with which readers may narrow a scan of the relation. In protocol
// version 1 it returns none, because verifiers of that release accept only proofs based on complete
// keys.
func (s *Snapshot) Key(relation uint32) []int {
	if !s.rules.Supports(feature.Members) {
		return nil
	}
	return s.Catalog.ByID(relation).Key
}

// Index returns a reader for the entries of an index.
func (s *Snapshot) Index(id uint32) state.Reader { return s.Version.Reader(units.Index(id)) }
