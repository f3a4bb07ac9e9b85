package execute

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// endBacklog lets the rows expire that a view has not read, but keeps its state. It reports false
// if that state is not worth keeping, or needs more than the backlog has: a backfill holds rows
// back too, and a view with peers the past watermarks.
func (b *blockMaintenance) endBacklog(id uint32) bool {
	if b.x.Rules.Has(legacy.DeadlineDiscardsTotals) || b.x.Engine.Filling(id) ||
		len(b.x.Engine.Peers(id)) > 0 || !b.x.Irreplaceable(b.x.Catalog, b.relation(id)) {
		return false
	}
	if b.x.Engine.Suspended(id) == "" {
		b.suspend(id, replicated.ReasonState)
	}
	b.x.Status[id].Watermark = new(int64(catalog.BacklogEnded))
	b.x.Touched[id], b.changed = true, true
	return true
}

// gaps returns the first retained offset of each stream of which a view has missed expired rows.
func (b *blockState) gaps(id uint32) map[uint32]uint64 {
	out, unread := map[uint32]uint64{}, b.x.Engine.Backlog(id).Unread
	for _, in := range b.relation(id).Inputs {
		if offset, isLog := unread[in]; isLog {
			stream := b.x.Source(in)
			if kept := b.ledger.Log(units.Log(stream)).Kept().Offset; uint64(offset) < kept {
				out[stream] = kept
			}
		}
	}
	return out
}

// SkipGap implements ddl.Block. The expired rows are skipped like erased ones.
func (b *blockState) SkipGap(view uint32) {
	b.flush()
	for _, id := range []uint32{view, b.x.Upcoming(view)} {
		if b.x.Status[id].Ended() {
			b.skipGap(b.relation(id))
		}
		b.Continue(id)
	}
}

// skipGap leaves the cursor where it is if the budget does not suffice for the corrections.
func (b *blockState) skipGap(def *catalog.Relation) {
	gaps := b.gaps(def.ID)
	for _, in := range def.Inputs {
		kept := int64(gaps[b.x.Source(in)])
		if kept > 0 && b.relation(in).Kind == catalog.Corrections {
			if _, ok := b.x.Engine.ForgetCorrections(def.ID, in, 0, kept, b.backlogs()); !ok {
				return
			}
		}
	}
	for i, in := range def.Inputs {
		kept := gaps[b.x.Source(in)]
		if b.x.RaiseInputCompleteFrom(def, i, kept); kept > 0 && b.relation(in).Log() {
			b.x.Engine.SkipTo(def.ID, in, int64(kept))
		}
	}
}
