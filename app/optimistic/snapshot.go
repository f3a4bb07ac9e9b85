package optimistic

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/engine"
)

// trackedSnapshot is the base of a transaction's write set. It records which units are read.
type trackedSnapshot struct {
	*replicated.Snapshot
	units map[ledger.Unit]bool
	marks bool
}

func newTrackedSnapshot(s *replicated.Snapshot) *trackedSnapshot {
	return &trackedSnapshot{Snapshot: s, units: map[ledger.Unit]bool{}}
}

// Reader implements writeset.Base.
func (s *trackedSnapshot) Reader(u ledger.Unit) ledger.Reader {
	s.units[u] = true
	return s.Version.Reader(u)
}

// Log implements writeset.Base.
func (s *trackedSnapshot) Log(u ledger.Unit) *eventlog.Log {
	s.units[u] = true
	return s.Snapshot.Log(u)
}

// WatermarksOf implements writeset.Base.
func (s *trackedSnapshot) WatermarksOf(marked uint32) []int64 {
	s.marks = true
	return s.Marks()[marked]
}

// unchangedIn reports whether everything that was read is unchanged in a later snapshot. It
// compares the Merkle roots of entire units.
func (s *trackedSnapshot) unchangedIn(now *replicated.Snapshot) bool {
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

// StillValid reports whether everything that the transaction has read is unchanged in a later
// snapshot, so that its statements would have the same results there.
func (t *Txn) StillValid(now *replicated.Snapshot) bool {
	s, ok := t.on.Base.(*trackedSnapshot)
	return ok && s.unchangedIn(now)
}

// pieces returns the chunks that the transaction's queries scan, or nil on a light node.
func (t *Txn) pieces() engine.Pieces {
	if s, ok := t.on.Base.(*trackedSnapshot); ok {
		return t.s.Pieces(s.Snapshot)
	}
	return nil
}
