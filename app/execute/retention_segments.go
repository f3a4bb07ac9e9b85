package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
)

// Grow adds a newly appended leaf to the open segment of a log, starting a new segment if that is
// full.
func (k *logRetention) Grow(id uint32, index, offset uint64, payload int) {
	s := k.State.Segments[id]
	if s == nil {
		s = &replicated.Segments{}
		k.State.Segments[id] = s
	}
	if s.Full(&k.State.Params, k.Now) {
		k.save(id)
		s.List = append(s.List, replicated.Segment{First: index, Offset: offset, Began: k.Now})
	}
	s.Grow(index, payload, k.Now)
}

// save writes the open segment of a log if it has changed.
func (k *logRetention) save(id uint32) {
	s := k.State.Segments[id]
	if !s.Dirty {
		return
	}
	open := &s.List[len(s.List)-1]
	k.Leaves.Set(units.SegmentKey(id, open.First), open.Encode())
	s.Dirty = false
}

// Save writes the segments that the block has changed.
func (k *logRetention) Save() {
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		k.save(id)
	}
}

// Drop deletes the segments and erasures of a dropped stream.
func (k *logRetention) Drop(id uint32) {
	if erased := k.State.Erased(id); len(erased) > 0 {
		if k.State.DroppedErasures == nil {
			k.State.DroppedErasures = map[uint32][]replicated.Erased{}
		}
		k.State.DroppedErasures[id] = erased
	}
	delete(k.State.Segments, id)
	for _, key := range k.Leaves.Keys(units.RelationPrefix(id)) {
		k.Leaves.Set(key, nil)
	}
}

// expire deletes the first n segments of a log.
func (k *logRetention) expire(id uint32, n int) {
	s := k.State.Segments[id]
	for i := range s.List[:n] {
		k.Leaves.Set(units.SegmentKey(id, s.List[i].First), nil)
		s.Bytes -= s.List[i].Bytes
	}
	s.List = append([]replicated.Segment(nil), s.List[n:]...)
	s.Dirty = s.Dirty && len(s.List) > 0
	log := k.Ledger.Log(units.Log(id))
	kept := s.KeptOf(log)
	replicated.OrFault(k.Ledger.Forget(units.Log(id), kept.From))
	invariant.Check(k.Ledger.Log(units.Log(id)).Kept() == kept, "segments of stream %d", id)
	k.State.RaiseCompleteFrom(id, kept.Offset)
	k.dropErased(id, kept.From)
	*k.Changed = true
}
