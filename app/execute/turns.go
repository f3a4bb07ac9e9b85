package execute

import (
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/training"
	"weir/app/units"
	"weir/protocol/legacy"
)

// Constraints, indexes, blinded trees and training use what views leave of the backfill budget. If
// several parties have such work, each block serves one of them in turn, so that none can starve
// the others. Dividing the budget instead would let each overshoot by a chunk. A party is an
// organisation, or training, whose jobs take turns of their own.

// trainingParty is not the name of any organisation.
const trainingParty = "/training"

// yieldIfBusy cuts the backfill budget of a block that has already taken most of its time. Training
// then pauses, since some of its steps cannot be divided.
func (b *blockMaintenance) yieldIfBusy() {
	if b.busy = b.viewWork.Busy(b.budgeted); b.busy {
		cut := max(0, b.fillLeft-max(1, b.fillRows/replicated.LeastShare))
		b.fillLeft, b.fillRows = b.fillLeft-cut, b.fillRows-cut
	}
}

// chooseParty decides whose turn it is, if there is a contest.
func (b *blockMaintenance) chooseParty() {
	if b.x.Rules.Has(legacy.MemberUsesUpLimits) {
		return
	}
	parties := map[string]bool{}
	for _, key := range b.meta.Keys(units.ValidationPrefix) {
		id := binary.BigEndian.Uint32(key[len(units.ValidationPrefix):])
		if b.x.Relations[id] != nil && dml.ReadValidation(b.meta, id).Fault == nil {
			parties[b.partyOf(id)] = true
		}
	}
	for _, k := range b.fillingIndexes() {
		parties[b.partyOf(k.Def.Of)] = true
	}
	for _, key := range b.s.System(units.KindSecrets).Keys([]byte{units.Tag}) {
		def := b.x.Catalog.ByID(binary.BigEndian.Uint32(key[1:]))
		if def == nil || def.Blinding() == 0 {
			continue
		}
		if t, _ := b.blindedTree(def); t.incomplete() {
			parties[b.partyOf(def.ID)] = true
		}
	}
	// Without several organisations, the only party is "", and training comes last.
	if len(parties) > 0 && !parties[""] && len(training.Jobs(b.training)) > 0 {
		parties[trainingParty] = true
	}
	if len(parties) > 1 {
		b.party = &slices.Sorted(maps.Keys(parties))[b.height%int64(len(parties))]
		b.changed = true // the others need further blocks
	}
}

func (b *blockMaintenance) partyOf(relation uint32) string {
	return b.viewWork.Org(b.relation(relation).Owner)
}

// waits reports whether the work on a relation must wait for another party.
func (b *blockMaintenance) waits(relation uint32) bool {
	return b.party != nil && *b.party != b.partyOf(relation)
}
