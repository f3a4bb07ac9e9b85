package dml

import (
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/app/writeset"
	"weir/ledger"
)

// LoadExists reports whether the committed state contains the load.
func LoadExists(base writeset.Base, id uint64) bool { return loadLeaf(base, id) != nil }

func loadLeaf(base writeset.Base, id uint64) (leaf []byte) {
	base.Reader(units.System(units.KindMeta)).ProbeSorted(
		[][]byte{units.LoadKey(id)}, func(_ int, v []byte) { leaf = slices.Clone(v) })
	return leaf
}

// ImportLoad makes a load visible to a session's write set, although the load was committed after
// the write set's snapshot. Its storage id could collide with one in the write set, so it is
// remapped to the nth id of a range that no network allocates.
func ImportLoad(s *writeset.State, from writeset.Base, id, nth uint64) {
	leaf := loadLeaf(from, id)
	if leaf == nil { // the statement that uses the load reports the error
		return
	}
	l := decodeLoad(id, leaf)
	def := *l.Def
	def.Storage = units.FirstImported + nth
	s.Base = &importedBase{s.Base, from, l.Def.Storage, def.Storage}
	l.Def = &def
	l.save(s)
}

// importedBase is a Base that reads the rows of one load from another Base.
type importedBase struct {
	writeset.Base
	from           writeset.Base
	stored, mapped uint64 // the load's real and remapped storage ids
}

// Reader implements writeset.Base.
func (b *importedBase) Reader(u ledger.Unit) ledger.Reader {
	if binary.BigEndian.Uint64(u[1:]) != b.mapped {
		return b.Base.Reader(u)
	}
	binary.BigEndian.PutUint64(u[1:], b.stored) // u is a copy
	return b.from.Reader(u)
}
