package replicated

import (
	"weir/app/auth"
	"weir/stream/catalog"
)

// StateLimit is how many entries of state a view may keep: view_entries, or its own state_entries
// if that is less. A definition without a storage id has no place for that, and so it cannot count.
func StateLimit(def *catalog.Relation, p auth.Parameters) uint64 {
	if def == nil || def.StateEntries == 0 || def.Storage == 0 {
		return p.ViewEntries
	}
	return min(def.StateEntries, p.ViewEntries)
}
