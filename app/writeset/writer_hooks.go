package writeset

import (
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/catalog"
)

// Hooks returns what all writers of a table in this write set share.
func (s *State) Hooks(def *catalog.Relation) *table.Hooks {
	h := s.hooks[def]
	if h == nil {
		h = &table.Hooks{
			Conceal:     func(rej *tx.Reject) *tx.Reject { return s.Conceal(def, rej) },
			Number:      func() int64 { return s.NumberRow(def.ID) },
			FirstChange: func() { s.NoteChange(def.ID) },
		}
		s.hooks[def] = h
	}
	return h
}
