package engine

import (
	"maps"
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
)

// ReasonReplaced is why a view stands still that no longer answers while its successor is filled.
const ReasonReplaced = "REPLACED"

// input is what a view reads under an id of its plan: a successor reads the successors of what it
// will read (catalog.SuccessorOf).
func (e *Engine) input(v *view, id uint32) *relation {
	if v.next {
		if r := e.rels[catalog.SuccessorOf(id)]; r != nil {
			return r
		}
	}
	return e.rels[id]
}

// Promote puts successors with all that they have made in the places of their views. It takes the
// definitions that hold from now on, those of views and of their error relations, all that belong
// together at once. What those views had saved must be forgotten before: see Unsave.
func (e *Engine) Promote(defs []*catalog.Relation) error {
	if e.busy {
		return ErrOpen
	}
	for _, def := range defs {
		from := catalog.SuccessorOf(def.ID)
		r := *e.rels[from]
		if r.def = def; r.view != nil {
			v := *r.view
			v.id, v.errors, v.next = def.ID, catalog.Succeeds(v.errors), false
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

// moveSaved gives what is saved of successors that have taken their places its new id.
func (e *Engine) moveSaved() {
	e.detachSaved()
	for _, id := range slices.Sorted(maps.Keys(e.saved)) {
		if to := catalog.Succeeds(id); e.rels[id] == nil && e.rels[to] != nil {
			e.saved[to], e.dirty[to] = e.saved[id], true
			delete(e.saved, id)
		}
	}
}

// relevel finds the levels of all views anew: what a view reads may have come to stand higher.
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
	invariant.Check(len(ids) == 0, "engine: views read each other in a circle")
}

// Unsave forgets what was saved of a relation, and returns the streams that it had: whoever keeps
// them under a name that nothing will have again drops them.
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
