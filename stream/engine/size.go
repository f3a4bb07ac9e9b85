package engine

import (
	"maps"
	"slices"

	"weir/stream/state"
)

// StateEntries returns the number of entries in a view's operator state, as counted by
// state.Entries. Its backlog does not count.
func (e *Engine) StateEntries(id uint32) uint64 {
	r := e.rels[id]
	if r == nil || r.view == nil {
		return 0
	}
	states := r.view.prog.Circuit.States()
	if r.view.behind() || r.view.heir != nil {
		states = slices.DeleteFunc(slices.Clone(states), func(s state.Operator) bool {
			return state.RunsOf(s) == r.view.backlog || r.view.owes(s)
		})
	}
	return state.Entries(states)
}

// SavedEntries returns StateEntries as of the last call of Saved, for each view that had any state.
func (e *Engine) SavedEntries() map[uint32]uint64 { return maps.Clone(e.entries) }

// TooLong returns, in topological order, the views whose operator state has an entry that is too
// large for a checkpoint. It must not be called during a step.
func (e *Engine) TooLong() (views []uint32) {
	for _, v := range e.changedViews() {
		long := false
		for _, s := range v.prog.Circuit.States() {
			long = state.RunsOf(s).TooLong(v.sink.LongKeys) || long
		}
		if long {
			views = append(views, v.id)
		}
	}
	return views
}

// Weigh records which operators currently have large state (see circuit.LargeState). Until the next
// call, rows that enter those operators cost more work. Before the first call, no operator counts
// as large.
func (e *Engine) Weigh() {
	for _, v := range e.views() {
		v.prog.Circuit.Weigh()
	}
}

// WeighChanged is like Weigh, but only for the views that have changed since the last call of
// Saved.
func (e *Engine) WeighChanged() {
	for _, v := range e.changedViews() {
		v.prog.Circuit.Weigh()
	}
}

// changedViews returns the views among the relations that Changed reports, in topological order.
func (e *Engine) changedViews() (out []*view) {
	for _, id := range e.Changed() {
		if r := e.rels[id]; r != nil && r.view != nil {
			out = append(out, r.view)
		}
	}
	slices.SortStableFunc(out, func(a, b *view) int { return a.level - b.level })
	return out
}

// Operators calls visit for every operator state of every view, including empty ones, so that the
// buffer pool can decide which chunks stay in memory. It must not be called during a step. If any
// chunk is evicted, the caller must then call SavedAll.
func (e *Engine) Operators(visit func(StreamID, *state.Runs)) {
	for _, v := range e.views() {
		if v.retired { // its successor may have inherited the names of its states
			continue
		}
		for i, s := range v.prog.Circuit.States() {
			visit(StreamID{v.id, i}, state.RunsOf(s))
		}
	}
}

// Lateness returns a view's allowed lateness in microseconds, or 0 if its plan has no Lateness
// node.
func (e *Engine) Lateness(id uint32) (micros int64) {
	if r := e.rels[id]; r != nil && r.view != nil {
		return r.view.lateness
	}
	return 0
}

// CountsLate reports whether a view counts the late rows that it excludes (see ViewResult.LeftOut).
func (e *Engine) CountsLate(id uint32) bool {
	r := e.rels[id]
	return r != nil && r.view != nil && r.view.admits
}
