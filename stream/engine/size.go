package engine

import (
	"maps"
	"slices"

	"weir/stream/plan"
	"weir/stream/state"
)

// StateEntries is how many entries the operators of a view keep: see state.Entries.
func (e *Engine) StateEntries(id uint32) uint64 {
	r := e.rels[id]
	if r == nil || r.view == nil {
		return 0
	}
	return state.Entries(r.view.prog.Circuit.States())
}

// SavedEntries returns the StateEntries of the views that kept any at the last Saved.
func (e *Engine) SavedEntries() map[uint32]uint64 { return maps.Clone(e.entries) }

// TooLong returns the views that keep an entry which no checkpoint holds, in the order of steps.
// No step may be under way.
func (e *Engine) TooLong() (views []uint32) {
	for _, v := range e.changedViews() {
		long, maxKey := false, state.MaxKey
		if v.sink.LongKeys {
			maxKey = state.MaxLongKey
		}
		for _, s := range v.prog.Circuit.States() {
			long = state.RunsOf(s).TooLong(maxKey) || long
		}
		if long {
			views = append(views, v.id)
		}
	}
	return views
}

// Weigh notes which operators are large now: until the next call, rows that enter them count as
// more work (circuit.LargeState). Without a call none is.
func (e *Engine) Weigh() {
	for _, v := range e.views() {
		v.prog.Circuit.Weigh()
	}
}

// WeighChanged is Weigh for the views that have changed since Saved.
func (e *Engine) WeighChanged() {
	for _, v := range e.changedViews() {
		v.prog.Circuit.Weigh()
	}
}

// changedViews are the views among Changed, in the order of steps.
func (e *Engine) changedViews() (out []*view) {
	for _, id := range e.Changed() {
		if r := e.rels[id]; r != nil && r.view != nil {
			out = append(out, r.view)
		}
	}
	slices.SortStableFunc(out, func(a, b *view) int { return a.level - b.level })
	return out
}

// Operators visits the states of the operators of all views, empty ones too, for whoever decides
// which of their chunks are in memory. No step may be under way. After chunks have left, SavedAll
// must be called.
func (e *Engine) Operators(visit func(StreamID, *state.Runs)) {
	for _, v := range e.views() {
		for i, s := range v.prog.Circuit.States() {
			visit(StreamID{v.id, i}, state.RunsOf(s))
		}
	}
}

// Lateness is by how many microseconds rows may be late that a view takes back, 0 if it takes none
// back.
func (e *Engine) Lateness(id uint32) (micros int64) {
	if r := e.rels[id]; r != nil && r.view != nil {
		plan.Walk(r.view.plan, func(n plan.Node) {
			if l, ok := n.(*plan.Lateness); ok {
				micros = l.Micros
			}
		})
	}
	return micros
}

// CountsLate reports whether a view counts the late rows that it leaves out: see
// ViewResult.LeftOut.
func (e *Engine) CountsLate(id uint32) bool {
	r := e.rels[id]
	return r != nil && r.view != nil && r.view.admits
}
