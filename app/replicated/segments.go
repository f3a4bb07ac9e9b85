package replicated

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/catalog"
)

// Segment is a log segment: a range of leaves that retention expires together.
type Segment = sysunits.Segment

// Segments lists the retained segments of one log in ascending order, and its erasures.
type Segments struct {
	List  []Segment
	Bytes uint64 // total over List
	Dirty bool   // the open segment has unsaved changes

	Erased []Erased // ascending; copy-on-write
}

// Full reports whether the next leaf starts a new segment.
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

// loadSegments restores the segments and erasures of all logs.
func (x *State) loadSegments(r ledger.Reader) error {
	return sysunits.ReadRetention(r, func(id uint32, one *Segment, e *Erased) error {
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

// KeptOf returns the start of the range that log must retain according to its remaining segments.
func (s *Segments) KeptOf(log *eventlog.Log) eventlog.Kept {
	if s == nil || len(s.List) == 0 {
		return eventlog.Kept{From: log.Size(), Offset: log.Next()}
	}
	return eventlog.Kept{From: s.List[0].First, Offset: s.List[0].Offset}
}

// restoreLogs verifies that each log in the ledger retains exactly the range that the replicated
// state specifies. It adds the entries of those that have no segments left.
func (x *State) restoreLogs(v *ledger.Version) error {
	for _, id := range slices.Sorted(maps.Keys(x.Relations)) {
		log := v.Log(units.Log(id))
		if log == nil {
			continue
		}
		if x.Segments[id] == nil && log.Size() > 0 {
			x.Segments[id] = &Segments{}
		}
		want := x.Segments[id].KeptOf(log)
		if got := log.Kept(); got != want {
			return fmt.Errorf("%w: the log of stream %d is kept from %+v, not %+v",
				ledger.ErrCorrupt, id, got, want)
		}
	}
	return nil
}

// Due returns how many leading segments can expire. A segment can if its last row is older than the
// retention period, or if retention_bytes remain without it, unless it has a row at or after the
// offset unread. next is the log's next offset.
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
