package optimistic

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/ledger"
	"weir/ledger/eventlog"
)

// snapshot is what a transaction block finds. It notes what is read of it.
type snapshot struct {
	*replicated.Snapshot
	units map[ledger.Unit]bool
	marks bool
}

func newSnapshot(s *replicated.Snapshot) *snapshot {
	return &snapshot{Snapshot: s, units: map[ledger.Unit]bool{}}
}

// Reader implements staged.Base.
func (s *snapshot) Reader(u ledger.Unit) ledger.Reader {
	s.units[u] = true
	return s.Version.Reader(u)
}

// Log implements staged.Base.
func (s *snapshot) Log(u ledger.Unit) *eventlog.Log {
	s.units[u] = true
	return s.Snapshot.Log(u)
}

// Watermarks implements staged.Base.
func (s *snapshot) Watermarks() map[uint32][]int64 {
	s.marks = true
	return s.Marks()
}

// same reports whether all that was read is the same in a later snapshot.
func (s *snapshot) same(now *replicated.Snapshot) bool {
	if !s.Alike(now) || s.marks && !maps.EqualFunc(s.Marks(), now.Marks(), slices.Equal) {
		return false
	}
	//weir:unordered all of them have to be the same
	for u := range s.units {
		was, _ := s.Version.Root(u)
		if is, _ := now.Version.Root(u); is != was {
			return false
		}
	}
	return true
}

// Stands reports whether a later state has all that the block has read as it was then. Its
// statements would do the same there.
func (t *Trial) Stands(now *replicated.Snapshot) bool {
	s, ok := t.on.Base.(*snapshot)
	return ok && s.same(now)
}
