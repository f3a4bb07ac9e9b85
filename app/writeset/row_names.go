package writeset

import (
	"encoding/binary"
	"hash/crc64"
	"maps"
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// The sessions of one node lock rows by name. A row's name is a unit followed by a key in it. The
// entry of a unique constraint represents the row that holds it.

// WrittenSince returns the names of the rows inserted, updated or deleted since m. It omits new
// rows of a table with hidden row numbers, which cannot conflict.
func (s *State) WrittenSince(m Mark) (out []string) {
	numbered := map[ledger.Unit]bool{}
	//weir:unordered fills a map
	for id := range s.written {
		if r := s.Relation(id); r != nil && r.Def.RowNumber() >= 0 {
			numbered[units.RowsOf(r.Def)] = true
		}
	}
	for i, o := range s.order {
		u, mark := s.units[i], 0
		if i < len(m.overlays) {
			mark = m.overlays[i]
		}
		if units.IsTemporary(u) {
			continue // private to the session
		}
		if u[0] != units.KindRows && (u[0] != units.KindConstraint || !s.ofUnique(u)) {
			continue
		}
		o.Since(mark, func(key string) {
			if numbered[u] && !o.InBase(key) {
				return
			}
			name := string(u[:]) + key
			if out = append(out, name); o.Get([]byte(key)) == nil {
				out = append(out, deletePrefix+name)
			}
		})
	}
	return out
}

// deletePrefix starts the name that represents the deletion of a row. Rows that reference the row
// lock this name. No unit starts with this byte.
const deletePrefix = "-"

// Need records that the row with a key in a table or a unique constraint must continue to exist.
func (s *State) Need(u ledger.Unit, key []byte) {
	s.needed = append(s.needed, deletePrefix+string(u[:])+string(key))
}

// NeededSince returns the names that Need has recorded since m.
func (s *State) NeededSince(m Mark) []string {
	return s.needed[min(len(m.txState.needed), len(s.needed)):]
}

// ofUnique reports whether a constraint unit belongs to a unique constraint, which is the kind that
// has an index.
func (s *State) ofUnique(u ledger.Unit) bool {
	return s.Catalog().IndexByID(binary.BigEndian.Uint32(u[9:])) != nil
}

// Hide makes the named rows invisible, as if they did not exist. Undo restores them.
func (s *State) Hide(rows []string) {
	hidden := map[ledger.Unit]bool{}
	for _, name := range slices.Sorted(maps.Keys(setOf(rows))) {
		var u ledger.Unit
		if len(name) > len(u) && name[:1] != deletePrefix {
			copy(u[:], name)
			s.Overlay(u).Set([]byte(name[len(u):]), nil)
			hidden[u] = true
		}
	}
	for _, r := range s.Catalog().All() {
		if r.Kind == catalog.Table && hidden[s.RowsOf(r.ID)] {
			s.written[r.ID] = true // otherwise queries would read the base
		}
	}
}

func setOf(names []string) map[string]bool {
	out := make(map[string]bool, len(names))
	for _, n := range names {
		out[n] = true
	}
	return out
}

// RowName returns the name of the table row with the given key.
func (s *State) RowName(relation uint32, key []value.Datum) string {
	u := s.RowsOf(relation)
	return string(u[:]) + string(row.AppendKeyDatums(nil, key))
}

// OwnVersion returns a checksum of what a session's transaction has last written to the named row,
// or 0 if it has not written to it.
func (s *State) OwnVersion(name string) uint64 {
	var u ledger.Unit
	key := name[copy(u[:], name):]
	if o := s.overlays[s.pass(u)]; o != nil {
		if entry, ok := o.Written(key); ok {
			return crc64.Checksum(entry, crc64.MakeTable(crc64.ECMA)) | 1
		}
	}
	return 0
}

// StoredRow returns the entry of the table row with the given key, or nil if there is none.
func (s *State) StoredRow(table uint32, key []value.Datum) []byte {
	if s.Catalog().ByID(table) == nil {
		return nil
	}
	return s.Overlay(s.RowsOf(table)).Get(row.AppendKeyDatums(nil, key))
}
