package execute

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/stream/catalog"
)

// endBacklog lets the rows expire that a view has not read, but keeps its state.
func (b *blockState) endBacklog(id uint32) {
	if b.x.Engine.Suspended(id) == "" {
		b.suspend(id, replicated.ReasonState)
	}
	b.x.Status[id].Watermark = new(int64(catalog.BacklogEnded))
	b.x.Touched[id], b.changed = true, true
}

// hasGap reports whether a view with a backlog would continue without rows that it needs.
func (b *blockState) hasGap(id uint32) bool {
	if b.x.Engine.StartsOver(id) {
		return b.x.LacksRows(b.relation(id))
	}
	return b.x.Status[id].Ended() && len(b.gaps(id)) > 0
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

func (b *blockState) skipGap(def *catalog.Relation) {
	gaps := b.gaps(def.ID)
	for _, in := range def.Inputs {
		kept := int64(gaps[b.x.Source(in)])
		if kept > 0 && b.relation(in).Kind == catalog.Corrections {
			b.x.Engine.ForgetCorrections(def.ID, in, 0, kept, b.backlogs())
		}
	}
	if b.x.Engine.StartsOver(def.ID) {
		b.x.Status[def.ID].CompleteFrom, b.x.Touched[def.ID] = b.x.CompleteFrom(def), true
		return
	}
	for i, in := range def.Inputs {
		kept := gaps[b.x.Source(in)]
		if b.x.RaiseInputCompleteFrom(def, i, kept); kept > 0 && b.relation(in).Log() {
			b.x.Engine.SkipTo(def.ID, in, int64(kept))
		}
	}
}
