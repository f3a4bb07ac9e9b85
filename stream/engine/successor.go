package engine

import (
	"maps"
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
)

// ReasonReplaced is the suspension reason of a view that has stopped serving reads while its
// successor is backfilled.
const ReasonReplaced = "REPLACED"

// input returns the relation that view v reads for an id in its plan. If v is a successor, it reads
// the successor of that relation, if there is one (see catalog.SuccessorOf).
func (e *Engine) input(v *view, id uint32) *relation {
	switch {
	case id == groupsInput:
		return v.heir.groups
	case v.next && !v.heir.reads(id):
		if r := e.rels[catalog.SuccessorOf(id)]; r != nil {
			return r
		}
	}
	return e.rels[id]
}

// Promote swaps in successors, with their operator state, for the views that they replace. defs are
// the new definitions of the views and their error relations, and must comprise an entire
// replacement group. The caller must first discard the saved state of the old views with Unsave.
func (e *Engine) Promote(defs []*catalog.Relation) error {
	if e.busy {
		return ErrOpen
	}
	for _, def := range defs {
		from := catalog.SuccessorOf(def.ID)
		r := *e.rels[from]
		if r.def = def; r.view != nil {
			v := *r.view
			v.releaseScratch() // the quota knows it by its old id
			v.id, v.errors, v.next = def.ID, catalog.Succeeds(v.errors), false
			v.release()
			r.view = &v
		}
		e.rels[def.ID], e.cached = &r, nil
		e.dirty[def.ID], e.dirty[from] = true, true
		delete(e.rels, from)
		if delete(e.marks, def.ID); e.marks[from] != nil {
			e.marks[def.ID] = e.marks[from]
			delete(e.marks, from)
		}
	}
	e.moveSaved()
	e.relevel()
	return nil
}

// moveSaved re-registers the saved state of promoted successors under their new ids.
func (e *Engine) moveSaved() {
	e.detachSaved()
	for _, id := range slices.Sorted(maps.Keys(e.saved)) {
		if to := catalog.Succeeds(id); e.rels[id] == nil && e.rels[to] != nil {
			e.saved[to], e.dirty[to] = e.saved[id], true
			delete(e.saved, id)
		}
	}
}

// relevel recomputes the levels of all views, because a promoted input may now be at a higher
// level.
func (e *Engine) relevel() {
	ids := slices.Sorted(maps.Keys(e.rels))
	for range ids {
		moved := false
		for _, id := range ids {
			if v := e.rels[id].view; v != nil {
				level := e.levelOf(v)
				moved = moved || level != v.level
				v.level = level
			}
		}
		if !moved {
			return
		}
	}
	invariant.Check(len(ids) == 0, "engine: view dependencies form a cycle")
}

// Unsave discards the record of a relation's saved state, and returns the ids of those states. The
// caller should delete them if they are stored under a name that will never be used again.
func (e *Engine) Unsave(id uint32) []StreamID {
	var out []StreamID
	for _, s := range e.saved[id] {
		out = append(out, StreamID{id, s.stream})
	}
	if out != nil {
		e.detachSaved()
		delete(e.saved, id)
		e.dirty[id] = true
	}
	return out
}
