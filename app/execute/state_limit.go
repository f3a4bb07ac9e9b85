package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// boundStates suspends every view, live or backfilling, whose operator state exceeds its entry
// limit at the end of the block, together with its dependents. The count depends only on the
// content of the state, so it is the same on nodes that have restarted or newly joined.
func (b *blockMaintenance) boundStates() {
	if !b.x.Rules.Supports(feature.BoundedState) {
		return
	}
	ids := b.x.Engine.Changed()
	if b.x.CheckedEntries != b.x.Params.ViewEntries {
		ids, b.x.CheckedEntries = slices.Sorted(maps.Keys(b.x.Status)), b.x.Params.ViewEntries
	}
	for _, id := range ids {
		n := b.x.Engine.StateEntries(id)
		if n > 0 && b.x.Status[id].State != catalog.Suspended &&
			n > replicated.StateLimit(b.x.Relations[id].Def, b.x.Params) {
			b.suspend(id, replicated.ReasonState)
		}
	}
}

// boundEntries suspends every view with a state entry that is too long for a checkpoint. It must
// run after the last step of a block, in every protocol version.
func (b *blockMaintenance) boundEntries() {
	for _, id := range b.x.Engine.TooLong() {
		if b.x.Status[id].State != catalog.Suspended {
			b.suspend(id, sysunits.ReasonEntry)
		}
		b.dropBacklog(id, sysunits.ReasonEntry) // such a state cannot be kept
	}
}
