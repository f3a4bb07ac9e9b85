package writeset

import (
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/protocol/feature"
)

// Rows have no versions, so result digests miss an update that leaves the values as they were, and
// one that a later update reverts. For REPEATABLE READ, the state therefore has one version for
// each table: the height of the last block that has updated or deleted one of its rows.

// tableChange is a table in which the transaction has updated or deleted rows.
type tableChange struct {
	table    uint32
	previous uint64 // the table's version before the transaction
}

// NoteChange records that the transaction updates or deletes rows of a table.
func (s *State) NoteChange(table uint32) {
	// No snapshot has a table that is temporary, or that this transaction has created.
	if !s.X.Rules.Supports(feature.SnapshotChecks) || s.X.Relations[table] == nil ||
		slices.ContainsFunc(s.changes, func(c tableChange) bool { return c.table == table }) {
		return
	}
	change := tableChange{table: table}
	if !s.session { // a light node could not read the version of every table that it may write
		change.previous = s.advanceVersion(table)
	}
	s.changes = append(slices.Clip(s.changes), change)
}

// advanceVersion sets the version of a table to this block, and returns the former one. The charge
// for opening the table covers that, so a statement costs the same here as in its session.
func (s *State) advanceVersion(table uint32) (previous uint64) {
	budget := s.Budget
	s.Budget = nil
	defer func() { s.Budget = budget }()
	meta, key := s.System(units.KindMeta), units.LastChangeKey(table)
	if v := meta.Get(key); v != nil {
		previous = binary.BigEndian.Uint64(v)
	}
	if previous != uint64(s.Height) {
		meta.Set(key, binary.BigEndian.AppendUint64(nil, uint64(s.Height)))
	}
	return previous
}

// ChangesRows reports whether the transaction has updated or deleted rows, from the protocol
// version on in which Overtaken can tell.
func (s *State) ChangesRows() bool { return len(s.changes) > 0 }

// Overtaken reports whether another transaction may have changed, after the given height, a row
// that this one has updated or deleted. Of a table whose rows the signer may not all read, the
// answer is always yes, since it would otherwise tell when hidden rows have changed.
func (s *State) Overtaken(height uint64) bool {
	return slices.ContainsFunc(s.changes, func(c tableChange) bool {
		def := s.Catalog().ByID(c.table)
		return def != nil && (!s.Reads(def) || c.previous > height)
	})
}
