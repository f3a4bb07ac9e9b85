package replicated

import (
	"cmp"
	"fmt"
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/stream/catalog"
)

// An ERASE from a table leaves no record of its key, only its height in the table's definition.
// Readers therefore lose the whole table and its history at all earlier heights.

// keyErasure is the last ERASE from a table, as an ErasureLog lists it.
func keyErasure(def *catalog.Relation) []Erased {
	height := def.ErasedHeight()
	if height == 0 {
		return nil
	}
	at := uint64(height)
	return []Erased{{First: at, End: at + 1, Last: 1, Height: height, State: EraseDone, Done: height}}
}

// DropErasure keeps the last ERASE from a table that is dropped: see DroppedErasures.
func (x *State) DropErasure(def *catalog.Relation) {
	if list := keyErasure(def); list != nil {
		if x.DroppedErasures == nil {
			x.DroppedErasures = map[uint32][]Erased{}
		}
		x.DroppedErasures[def.ID] = list
	}
}

// commitTables records the erasures from tables that a catalog knows of.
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

// KeyErasedAfter returns 55000 for a table or history from which a key was erased above a height,
// and for the corrections of a stream from which rows were.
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

// KeyErased is the error for reading a table or its history at a height below an ERASE.
func KeyErased(name string, height, erased int64) *tx.Reject {
	rej := tx.RejectSQL("55000", fmt.Sprintf(
		"%q cannot be read at height %d: rows were erased at height %d", name, height, erased))
	rej.Hint = "Read a later height, or a table with history FOR SYSTEM_TIME AS OF an earlier time."
	return rej
}
