package replicated

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/entries"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/catalog"
)

// Segment is a run of leaves of a log, which is forgotten as a whole.
type Segment = entries.Segment

// Segments are what is kept of one log, ascending.
type Segments struct {
	List  []Segment
	Bytes uint64 // of all of them
	Dirty bool   // the open one was not written since it grew

	Erased []Erased // ascending; a slice that is never changed in place
}

// Full reports whether the next leaf begins a segment.
func (s *Segments) Full(p *auth.Parameters, now int64) bool {
	if len(s.List) == 0 {
		return true
	}
	open := &s.List[len(s.List)-1]
	return open.End-open.First >= uint64(p.SegmentLeaves) || open.Bytes >= p.SegmentBytes ||
		now-open.Began >= int64(p.SegmentMS)*1000
}

// Grow adds a leaf to the open segment.
func (s *Segments) Grow(index uint64, payload int, now int64) {
	open := &s.List[len(s.List)-1]
	open.End, open.Last = index+1, now
	open.Bytes += uint64(payload)
	s.Bytes += uint64(payload)
	s.Dirty = true
}

// loadSegments restores what is kept of the logs, and what was erased.
func (x *State) loadSegments(r ledger.Reader) error {
	return entries.ReadKept(r, func(id uint32, one *Segment, e *Erased) error {
		s := x.Segments[id]
		if s == nil {
			s = &Segments{}
			x.Segments[id] = s
		}
		if e != nil {
			s.Erased = append(s.Erased, *e)
			return nil
		}
		if n := len(s.List); n > 0 && s.List[n-1].End != one.First {
			return fmt.Errorf("segments of stream %d do not join", id)
		}
		s.List = append(s.List, *one)
		s.Bytes += one.Bytes
		return nil
	})
}

// KeptOf is what a log must keep by the segments that are left of it.
func (s *Segments) KeptOf(log *eventlog.Log) eventlog.Kept {
	if s == nil || len(s.List) == 0 {
		return eventlog.Kept{From: log.Size(), Offset: log.Next()}
	}
	return eventlog.Kept{From: s.List[0].First, Offset: s.List[0].Offset}
}

// checkKept refuses a ledger whose logs keep something else than was agreed.
func (x *State) checkKept(v *ledger.Version) error {
	for _, id := range slices.Sorted(maps.Keys(x.Relations)) {
		log := v.Log(units.Log(id))
		if log == nil {
			continue
		}
		want := x.Segments[id].KeptOf(log)
		if got := log.Kept(); got != want {
			return fmt.Errorf("%w: the log of stream %d is kept from %+v, not %+v",
				ledger.ErrCorrupt, id, got, want)
		}
	}
	return nil
}

// Due is how many of the first segments may go: those whose last row is older than retention, and
// those without which retention_bytes are still kept; none with a row that is unread. next is the
// offset behind the log.
func (s *Segments) Due(r catalog.Retention, now int64, unread, next uint64) int {
	bytes := s.Bytes
	for n := range s.List {
		seg := &s.List[n]
		old := r.Micros > 0 && seg.Last < now-r.Micros
		over := r.Bytes > 0 && bytes-seg.Bytes >= r.Bytes
		end := next
		if n+1 < len(s.List) {
			end = s.List[n+1].Offset
		}
		if !old && !over || end > unread {
			return n
		}
		bytes -= seg.Bytes
	}
	return len(s.List)
}
