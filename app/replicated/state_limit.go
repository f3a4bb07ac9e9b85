package replicated

import (
	"weir/app/auth"
	"weir/stream/catalog"
)

// StateLimit returns the maximum entry count of a view's state: view_entries, or the view's
// state_entries if that is lower. A definition without a storage id cannot store state_entries, so
// it is ignored there.
func StateLimit(def *catalog.Relation, p auth.Parameters) uint64 {
	if def == nil || def.StateEntries == 0 || def.Storage == 0 {
		return p.ViewEntries
	}
	return min(def.StateEntries, p.ViewEntries)
}
