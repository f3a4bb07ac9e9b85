package replicated

import (
	"cmp"
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// An ERASE from a table does not record the erased key, only its height in the table's definition.
// The entire table and its history therefore become unreadable at all earlier heights.

// keyErasure returns the last ERASE from a table in the form that an ErasureLog stores.
func keyErasure(def *catalog.Relation) []Erased {
	height := def.ErasedHeight()
	if height == 0 {
		return nil
	}
	at := uint64(height)
	return []Erased{{First: at, End: at + 1, Last: 1, Height: height, State: EraseDone, Done: height}}
}

// ErasedKeyAt reports whether the last ERASE from some table was in the block of a height.
func (x *State) ErasedKeyAt(height int64) bool {
	return height > 0 && slices.ContainsFunc(x.Catalog.All(), func(r *catalog.Relation) bool {
		return r.ErasedHeight() == height
	})
}

// DropErasure preserves the last ERASE from a table that is being dropped; see DroppedErasures.
func (x *State) DropErasure(def *catalog.Relation) {
	if list := keyErasure(def); list != nil {
		if x.DroppedErasures == nil {
			x.DroppedErasures = map[uint32][]Erased{}
		}
		x.DroppedErasures[def.ID] = list
	}
}

// commitTables records the table erasures in a catalog.
func (l *ErasureLog) commitTables(cat *catalog.Catalog) {
	l.mu.Lock()
	known := l.catalog == cat
	l.catalog = cat
	l.mu.Unlock()
	if known {
		return
	}
	for _, def := range cat.All() {
		if list := keyErasure(def); list != nil {
			l.Add(def.ID, list)
		}
	}
}

// KeyErasedAfter returns a 55000 error if, after height, a key was erased from the table or history
// def, or rows were erased from the stream whose corrections def holds.
func (s *Snapshot) KeyErasedAfter(def *catalog.Relation, height int64) error {
	if !def.Grows() {
		return nil
	}
	list, now := s.later.of(units.Log(cmp.Or(def.Of, def.ID)))
	for _, e := range slices.Backward(list) {
		if e.Height > height && e.Expired(now) {
			return KeyErased(def.Name, height, e.Height)
		}
	}
	return nil
}

// KeyErased returns the error for reading a table or its history at a height before an ERASE.
func KeyErased(name string, height, erased int64) *tx.Reject {
	rej := tx.RejectSQL("55000", txt.Sprintf(
		"%q cannot be read at height %d: rows were erased at height %d", name, height, erased))
	rej.Hint = "Read a later height, or a table with history FOR SYSTEM_TIME AS OF an earlier time."
	return rej
}
