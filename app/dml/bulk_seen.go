package dml

import (
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/app/writeset"
	"weir/ledger"
)

// Is reports whether there is a load in agreed state.
func Is(base writeset.Base, id uint64) bool { return leafOf(base, id) != nil }

func leafOf(base writeset.Base, id uint64) (leaf []byte) {
	base.Reader(units.System(units.KindMeta)).ProbeSorted(
		[][]byte{units.LoadKey(id)}, func(_ int, v []byte) { leaf = slices.Clone(v) })
	return leaf
}

// Bring lets a state of a session use a load that has come after what the state stands on. Storage
// ids of both may be the same, so the load gets one that no network gives out: the nth that the
// session brings.
func Bring(s *writeset.State, from writeset.Base, id, nth uint64) {
	leaf := leafOf(from, id)
	if leaf == nil { // the statement that wants it says so
		return
	}
	l := decode(id, leaf)
	def := *l.Def
	def.Storage = units.FirstBrought + nth
	s.Base = &brought{s.Base, from, l.Def.Storage, def.Storage}
	l.Def = &def
	l.save(s)
}

// brought is a Base with the rows of a load of another one.
type brought struct {
	writeset.Base
	from    writeset.Base
	was, is uint64 // storage ids of the load
}

// Reader implements staged.Base.
func (b *brought) Reader(u ledger.Unit) ledger.Reader {
	if binary.BigEndian.Uint64(u[1:]) != b.is {
		return b.Base.Reader(u)
	}
	binary.BigEndian.PutUint64(u[1:], b.was) // u is a copy
	return b.from.Reader(u)
}
