package app

import (
	"math"
	"slices"
	"sync/atomic"

	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// FORMER PACKAGE resident decides which part of the state of views is in memory, and brings the
// rest from the pages that checkpoints have written anyway.
//
//	start ── Open ──► small states are read, large ones stay where they are
//	block ── a step misses chunks ──► newest packed pages of that operator
//	      └─ Settle, after Commit ──► chunks leave until the budget holds
//
// All of it is one node's own affair. What it must never do: change an entry; let anything agreed
// depend on what is in memory; answer from a page that does not match its id.

// states are the states of the operators of one engine over one ledger. They belong to whoever
// executes blocks.
type states struct {
	x     *replicated.State
	led   *ledger.Ledger
	limit int
	now   func() int64

	pot        state.Pot
	checkpoint uint64 // the last that the states were told of

	// Views run side by side.
	reads  atomic.Uint64
	waited atomic.Int64
}

// usage is where the state of all views is, in bytes as it takes them in memory.
type usage struct {
	Memory int // with the directories of all of it
	Held   int // of Memory: written since the last checkpoint, and so unable to leave
	Disk   int // in the store alone
	Limit  int // of Memory; 0: none
	// Reads counts the chunks that steps have read from the store, and WaitedMicros how long that
	// took, all views added up.
	Reads        uint64
	WaitedMicros int64
	// NearLimit names the views that keep four fifths of their limit or more. Beyond it they are
	// suspended, which throws their state away.
	NearLimit []string
}

// newResidency returns them under a limit in bytes: with 0 all leaves memory that can, math.MaxInt
// is none. now, if set, is a clock in microseconds, for Usage alone.
func newResidency(x *replicated.State, led *ledger.Ledger, limit int, now func() int64) *states {
	if now == nil {
		now = func() int64 { return 0 }
	}
	return &states{x: x, led: led, limit: limit, now: now}
}

// Settle lets chunks leave until the limit holds, as far as they can. It comes after every Commit,
// and after Open.
func (s *states) Settle() usage {
	var all []state.Kept
	checkpoint, inner, entries := s.led.Checkpointed(), 0, map[uint32]uint64{}
	s.x.Engine.Operators(func(id engine.StreamID, r *state.Runs) {
		if checkpoint != s.checkpoint {
			r.Checkpointed()
		}
		all = append(all, state.Kept{Runs: r, Store: &residencyStore{s, s.unit(id)}})
		n := state.Entries([]state.Operator{r})
		inner += innerBytes(r, int(n))
		entries[id.Relation] += n
	})
	// A limit of 1 differs from one of 0, under which not even what every block needs stays.
	s.checkpoint, s.pot.Limit = checkpoint, max(min(1, s.limit), s.limit-inner)
	p := s.led.Packed()
	u := s.pot.Settle(all, p == nil || p.Height != checkpoint)
	if u.Away > 0 {
		s.x.Engine.SavedAll()
	}
	return usage{
		Memory: u.Memory + inner, Held: u.Held, Disk: u.Away, Limit: s.limit % math.MaxInt,
		Reads: s.reads.Load(), WaitedMicros: s.waited.Load(), NearLimit: s.nearLimit(entries),
	}
}

// nearLimit is Usage.NearLimit by the entries of views.
func (s *states) nearLimit(entries map[uint32]uint64) (names []string) {
	//weir:unordered what comes out is sorted
	for id, n := range entries {
		if s.x.Rules.BoundedState && 5*n >= 4*replicated.StateLimit(s.x.Relations[id].Def, s.x.Params) {
			names = append(names, s.x.Relations[catalog.Succeeds(id)].Def.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// A reference of the ledger's inner pages leads to leafEntries, as state.Entries counts them, and
// takes refBytes of memory beside its key.
const leafEntries, refBytes = 192, 184

// innerBytes is about what the ledger's inner pages take in memory for a state that counts as n
// entries. Of a short entry most may be key, as in a join; of a long one most is value.
func innerBytes(r *state.Runs, n int) int {
	entries, bytes := r.Size()
	return n / leafEntries * (refBytes + min(state.EntryCost, bytes/max(1, entries)))
}

func (s *states) unit(id engine.StreamID) ledger.Unit {
	return units.Operator(s.x.StorageOf(id.Relation), id.Stream)
}

// residencyStore is the pages of one operator. Its unit goes by the storage id, which a state never
// changes.
type residencyStore struct {
	of   *states
	unit ledger.Unit
}

// Read implements state.Store.
func (s *residencyStore) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	began := s.of.now()
	if err := s.of.led.Packed().Read(s.unit, wants, visit); err != nil {
		invariant.Raise(err)
	}
	s.of.reads.Add(uint64(len(wants)))
	s.of.waited.Add(max(0, s.of.now()-began))
}
