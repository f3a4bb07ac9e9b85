package writeset

import (
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// Rows have names, by which sessions of a node wait for each other: a unit and a key in it. Those
// of unique constraints stand for the rows that have them.

// WrittenSince names the rows that have come, changed or gone since a mark. New ones of a table
// that numbers its rows are nobody else's.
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
			continue // nobody else has any of it
		}
		if u[0] != units.KindRows && (u[0] != units.KindJudged || !s.ofUnique(u)) {
			continue
		}
		o.Since(mark, func(key string) {
			if numbered[u] && !o.InBase(key) {
				return
			}
			name := string(u[:]) + key
			if out = append(out, name); o.Get([]byte(key)) == nil {
				out = append(out, gone+name)
			}
		})
	}
	return out
}

// gone opens the name of a row that goes, which those need who refer to it. No unit begins with it.
const gone = "-"

// Need notes that a row has to stay, under a key of a table or of a unique constraint.
func (s *State) Need(u ledger.Unit, key []byte) {
	s.needed = append(s.needed, gone+string(u[:])+string(key))
}

// NeededSince names the rows that have to stay for what was done since a mark.
func (s *State) NeededSince(m Mark) []string {
	return s.needed[min(len(m.body.needed), len(s.needed)):]
}

// ofUnique reports whether a unit of a constraint is that of a unique one: they have indexes.
func (s *State) ofUnique(u ledger.Unit) bool {
	return s.Catalog().IndexByID(binary.BigEndian.Uint32(u[9:])) != nil
}

// Hide takes rows away, as if nobody had written them. Undo brings them back.
func (s *State) Hide(rows []string) {
	hidden := map[ledger.Unit]bool{}
	for _, name := range slices.Sorted(maps.Keys(setOf(rows))) {
		var u ledger.Unit
		if len(name) > len(u) && name[:1] != gone {
			copy(u[:], name)
			s.Overlay(u).Set([]byte(name[len(u):]), nil)
			hidden[u] = true
		}
	}
	for _, r := range s.Catalog().All() {
		if r.Kind == catalog.Table && hidden[s.RowsOf(r.ID)] {
			s.written[r.ID] = true // else queries read the base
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

// RowName names the row of a table that has a key.
func (s *State) RowName(relation uint32, key []value.Datum) string {
	u := s.RowsOf(relation)
	return string(u[:]) + string(row.AppendKeyDatums(nil, key))
}
