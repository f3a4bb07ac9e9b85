package engine

import (
	"cmp"
	"maps"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/batch"
)

// schedule decides which views run in a step, level by level, and which rows each receives.
//
// Under a Budget, a view runs only if it receives rows, a watermark that it reads advances, some
// of its rows are due, or one of its inputs fails. Nothing else can change its rows.
type schedule struct {
	e       *Engine
	all     bool                    // run every view, even idle ones
	deltas  map[uint32]*batch.Batch // by relation id
	routed  map[delivery]selection
	waiting []*view
	woken   map[*view]bool
	missing []*view // views that receive rows but do not run, since they fail or are behind
}

// delivery identifies one input of one view.
type delivery struct {
	to       *view
	relation uint32
}

// schedule creates the schedule for a step from the deltas of the base relations. Their new
// watermarks must already be in e.next.
func (e *Engine) schedule(seg Segment, deltas map[uint32]*batch.Batch) *schedule {
	s := e.newSchedule(deltas)
	if s.all = seg.Budget == nil || seg.Rules.Has(legacy.IdleViewsReserveWork); s.all {
		s.waiting = e.views()
		return s
	}
	for _, id := range slices.Sorted(maps.Keys(e.next)) {
		if deltas[id] == nil {
			s.changed(id, nil)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(deltas)) {
		s.changed(id, deltas[id])
	}
	for _, v := range e.dueViews(seg.BlockTime) {
		if v.prog.Circuit.Due(seg.BlockTime) {
			s.wake(v)
		}
	}
	return s
}

func (e *Engine) newSchedule(deltas map[uint32]*batch.Batch) *schedule {
	return &schedule{e: e, deltas: deltas, routed: map[delivery]selection{}, woken: map[*view]bool{}}
}

// next returns the waiting views of the lowest level in order of id. The result is empty when the
// step is complete.
func (s *schedule) next() []*view {
	if !s.all {
		slices.SortFunc(s.waiting, func(a, b *view) int {
			return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(a.id, b.id))
		})
	}
	n := 0
	for n < len(s.waiting) && s.waiting[n].level == s.waiting[0].level {
		n++
	}
	level := s.waiting[:n:n]
	s.waiting = s.waiting[n:]
	return level
}

func (s *schedule) wake(views ...*view) {
	for _, v := range views {
		if !v.behind() {
			s.enqueue(v)
		}
	}
}

func (s *schedule) enqueue(v *view) {
	if v.reason == "" && !s.woken[v] {
		s.woken[v], s.waiting = true, append(s.waiting, v)
	}
}

// changed records the delta of a relation and wakes its readers. rows is nil if only the relation's
// watermarks may have advanced.
func (s *schedule) changed(id uint32, rows *batch.Batch) {
	s.deltas[id] = rows
	r := s.e.graph().readers[id]
	if s.all || r == nil {
		return
	}
	if m := s.e.next[id]; m != nil && !slices.Equal(m, s.e.marks[id]) {
		s.wake(r.marked...)
	}
	if rows == nil {
		return
	}
	for _, v := range r.unrouted {
		s.deliver(v, id, selection{rows: rows})
	}
	for _, router := range r.routers {
		router.split(rows, func(v *view, part selection) { s.deliver(v, id, part) })
	}
}

func (s *schedule) deliver(v *view, id uint32, rows selection) {
	switch {
	case !v.behind() && v.reason == "":
		s.routed[delivery{v, id}] = rows
		s.enqueue(v)
	case v.behind() && s.e.rels[id].def.Stored(): // it will read a log from its cursor
		s.routed[delivery{v, id}], s.missing = rows, append(s.missing, v)
	}
}

// failed wakes the readers of a view that was just suspended, so that they are suspended too.
func (s *schedule) failed(v *view) {
	for _, id := range []uint32{v.id, v.errors} {
		if r := s.e.graph().readers[id]; r != nil && !s.all {
			for _, reader := range r.all {
				s.enqueue(reader) // even if it is catching up
			}
		}
	}
}

// rows returns the part of a relation's delta that view v receives.
func (s *schedule) rows(v *view, relation uint32) selection {
	if s.all {
		return selection{rows: s.deltas[relation]}
	}
	return s.routed[delivery{v, relation}]
}
