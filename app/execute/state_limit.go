package execute

import (
	"maps"
	"slices"

	"weir/app/entries"
	"weir/app/replicated"
	"weir/stream/catalog"
)

// boundStates suspends every view that keeps more entries than its limit after the block, also
// one that is being filled, and what reads it. What counts is the content of the state: nodes that
// have started again or joined have the same.
func (b *Block) boundStates() {
	if !b.x.Rules.BoundedState {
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

// boundEntries suspends every view that keeps an entry which no checkpoint holds. It must come
// after the last step of a block, under all rules.
func (b *Block) boundEntries() {
	for _, id := range b.x.Engine.TooLong() {
		if b.x.Status[id].State != catalog.Suspended {
			b.suspend(id, entries.ReasonEntry)
		}
	}
}
