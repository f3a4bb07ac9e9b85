package execute

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// logRetention maintains the log segments and erasures of streams during a block. Its decisions
// depend only on the blocks, so they are the same on all nodes.
type logRetention struct {
	State   *replicated.State
	Ledger  *ledger.Block
	Leaves  *replicated.Overlay // the retention unit, with segments and erasures
	Height  int64
	Now     int64           // block time, in Unix microseconds
	Changed *bool           // set when replicated state is written
	Expired map[uint32]bool // receives the streams that lose rows
}

// RetentionSegments is the maximum number of log segments that one block expires. The rest wait for
// the next block.
const RetentionSegments = 64

// Retain expires the log segments that have left their stream's retention. It runs before the
// block's first transaction, and changes nothing if no segment is due. It is deterministic, because
// it depends only on block time and stored sizes.
func (k *logRetention) Retain() {
	left, unread := RetentionSegments, k.State.Unread()
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		if left == 0 {
			return
		}
		if n := min(k.due(id, unread), left); n > 0 {
			k.expire(id, n)
			left -= n
		}
	}
}

// due returns how many leading segments of a stream's log can expire. A segment can if its last row
// is older than the retention period, or if retention_bytes remain without it, unless a backfill
// has yet to read it.
func (k *logRetention) due(id uint32, backfills map[uint32]uint64) int {
	def, s := k.State.Catalog.ByID(id), k.State.Segments[id]
	r := def.Retention
	if r == (catalog.Retention{}) {
		return 0
	}
	unread, ok := backfills[id]
	if !ok {
		unread = math.MaxUint64
	}
	if at, ok := s.Pending(); ok {
		unread = min(unread, at)
	}
	return s.Due(r, k.Now, unread, k.Ledger.Log(units.Log(id)).Next())
}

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
	*k.Changed, k.Expired[id] = true, true
}

// ExpireBefore deletes the leaves of a log before one, and splits the segment that has it. It does
// nothing unless that leaf and an earlier one are kept. The log must have no erasures.
func (k *logRetention) ExpireBefore(id uint32, before uint64) bool {
	s, log := k.State.Segments[id], k.Ledger.Log(units.Log(id))
	if s == nil || before <= log.Kept().From || before >= log.Size() {
		return false
	}
	n := slices.IndexFunc(s.List, func(seg replicated.Segment) bool { return before < seg.End })
	if rest := s.List[n]; rest.First < before {
		// The rest keeps all the bytes, since counting them would mean reading its payloads.
		offset, _, err := log.Offsets(before)
		replicated.OrFault(err)
		s.List = slices.Insert(slices.Clone(s.List), n, replicated.Segment{First: rest.First})
		n, rest.First, rest.Offset = n+1, before, offset
		s.List[n] = rest
		k.Leaves.Set(units.SegmentKey(id, before), rest.Encode())
	}
	k.expire(id, n)
	return true
}

// Erase makes the rows of an erasure unreadable. A view whose backfill had yet to read them is
// marked as complete only from the end of the erased range.
func (k *logRetention) Erase(def *catalog.Relation, e replicated.Erased) {
	s := k.State.Segments[def.ID]
	i, _ := slices.BinarySearchFunc(s.Erased, e.First, func(o replicated.Erased, first uint64) int {
		if o.First < first {
			return -1
		}
		return 1
	})
	s.Erased = slices.Insert(slices.Clone(s.Erased), i, e)
	k.Leaves.Set(units.ErasureKey(def.ID, e.First), e.Encode())
	*k.Changed = true
	k.State.RaiseCompleteFrom(def.ID, e.Last)
	of := append(k.State.Catalog.Derived(def.ID), def)
	for _, v := range k.State.InOrder() {
		if !k.State.Engine.Filling(v.ID) {
			continue
		}
		for i, in := range v.Inputs {
			reads := slices.ContainsFunc(of, func(r *catalog.Relation) bool { return r.ID == in })
			if at, ok := k.State.Engine.UnreadBy(v.ID, in); reads && ok && uint64(at) < e.Last {
				k.State.RaiseInputCompleteFrom(v, i, e.Last)
			} else if r := k.State.Catalog.ByID(in); !reads && r.Kind != catalog.Table &&
				(v.Inherits() == nil || !r.Log()) {
				k.State.RaiseInputCompleteFrom(v, i,
					slices.Max(append(k.State.Status[k.State.InputOf(v, in)].CompleteFrom, 0)))
			}
		}
	}
}

// Overdue reports whether an erasure requires a checkpoint now.
func (k *logRetention) Overdue() bool {
	// A private database's stream keeps erased rows until a checkpoint without them replaces it. A
	// checkpoint has the operator state of the one before it, so a key needs two.
	if k.State.Rules.Database() != "" && (len(k.State.DroppedErasures) > 0 ||
		k.State.ErasedKeyAt(k.Height) || k.State.ErasedKeyAt(k.Height-1)) {
		return true
	}
	//weir:unordered a disjunction does not depend on order
	for _, s := range k.State.Segments {
		if slices.ContainsFunc(s.Erased, func(e replicated.Erased) bool { return e.Due(k.Now) }) {
			return true
		}
	}
	return false
}

// AdvanceErasures moves every pending erasure to its next state. It is called at each checkpoint.
func (k *logRetention) AdvanceErasures() {
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		s := k.State.Segments[id]
		if !slices.ContainsFunc(s.Erased, replicated.Erased.Pending) {
			continue
		}
		s.Erased = slices.Clone(s.Erased)
		var leaves []uint64
		for i := range s.Erased {
			e := &s.Erased[i]
			switch e.State {
			case replicated.EraseRequested:
				e.State = replicated.EraseCheckpointed
			case replicated.EraseCheckpointed:
				e.State, e.Done = replicated.EraseDone, k.Height
				for at := e.First; at < e.End; at++ {
					leaves = append(leaves, at)
				}
			default:
				continue
			}
			k.Leaves.Set(units.ErasureKey(id, e.First), e.Encode())
		}
		if len(leaves) > 0 {
			err := k.Ledger.EraseAll(units.Log(id), leaves)
			invariant.Check(err == nil, "leaves of stream %d cannot be erased: %v", id, err)
		}
	}
}

// dropErased deletes the records of erasures whose leaves have all expired. The height of the
// latest stays, because a copy from before it may still have the rows.
func (k *logRetention) dropErased(id uint32, from uint64) {
	s := k.State.Segments[id]
	n := 0
	for n < len(s.Erased) && s.Erased[n].End <= from {
		k.Leaves.Set(units.ErasureKey(id, s.Erased[n].First), nil)
		if !k.State.Rules.Has(legacy.ExpiredErasureLeavesNoTrace) {
			key := units.ExpiredErasureKey(id)
			height := max(s.Erased[n].Height, sysunits.ExpiredErasure(k.Leaves.Get(key)))
			k.Leaves.Set(key, binary.BigEndian.AppendUint64(nil, uint64(height)))
		}
		n++
	}
	s.Erased = s.Erased[n:]
}
