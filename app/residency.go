package app

import (
	"math"
	"slices"
	"sync/atomic"

	"weir/app/replicated"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// This file connects the buffer pool for operator state to the ledger. Evicted chunks are reloaded
// from the pages that checkpoints write anyway, so eviction needs no writes of its own.
//
//	start ── Open ──► small states are loaded, large ones stay on disk
//	block ── a step misses chunks ──► they are read from the operator's newest packed pages
//	      └─ Evict, after Commit ──► chunks are evicted until the memory limit holds
//
// Residency is local to a node. It must never change an entry, let replicated state depend on which
// chunks are in memory, or use a page that does not match its id.

// residency manages which operator state of an engine is in memory. Only the goroutine that
// executes blocks may use it.
type residency struct {
	x     *replicated.State
	led   *ledger.Ledger
	limit int
	now   func() int64

	definitions definitionMemory
	bufferPool  state.BufferPool
	checkpoint  uint64 // height of the last checkpoint reported to the states

	// These counters are atomic because views run concurrently.
	reads  atomic.Uint64
	waited atomic.Int64
}

// residencyUsage reports where the operator state of all views is held. Sizes are in-memory sizes,
// in bytes.
type residencyUsage struct {
	Memory int // resident state, the directories of all state, and large compiled definitions
	Held   int // part of Memory that is dirty since the last checkpoint and cannot be evicted
	Disk   int // evicted state
	Limit  int // limit on Memory; 0 means unlimited
	// Reads counts the chunks that steps have read from the store. WaitedMicros is the time that those
	// reads took, summed over all views.
	Reads        uint64
	WaitedMicros int64
	// NearLimit names the views whose state has reached 80% of their entry limit. A view that exceeds
	// the limit is suspended.
	NearLimit []string
}

// newResidency returns a residency with a memory limit in bytes. A limit of 0 evicts as much as
// possible, and math.MaxInt means unlimited. The optional clock now, in microseconds, is used only
// for statistics.
func newResidency(x *replicated.State, led *ledger.Ledger, limit int, now func() int64) *residency {
	if now == nil {
		now = func() int64 { return 0 }
	}
	return &residency{x: x, led: led, limit: limit, now: now}
}

// Evict evicts chunks until the memory limit holds or nothing more can be evicted. It is called
// after Open and after every Commit.
func (s *residency) Evict() residencyUsage {
	var all []state.PooledState
	checkpoint, inner, entries := s.led.Checkpointed(), 0, map[uint32]uint64{}
	s.x.Engine.Operators(func(id engine.StreamID, r *state.Runs) {
		if checkpoint != s.checkpoint {
			r.Checkpointed()
		}
		all = append(all, state.PooledState{Runs: r, Store: &residencyStore{s, s.unit(id)}})
		n := state.Entries([]state.Operator{r})
		inner += innerBytes(r, int(n))
		if !s.x.Engine.Behind(id.Relation) { // a backlog has a limit of its own
			entries[id.Relation] += n
		}
	})
	inner += min(s.definitions.excess(s.x.Catalog), definitionShare(s.limit))
	// Keep a positive limit positive: a limit of 0 evicts even the chunks that every block needs.
	s.checkpoint, s.bufferPool.Limit = checkpoint, max(min(1, s.limit), s.limit-inner)
	p := s.led.Packed()
	u := s.bufferPool.Evict(all, p == nil || p.Height != checkpoint)
	if u.Away > 0 {
		s.x.Engine.SavedAll()
	}
	return residencyUsage{
		Memory: u.Memory + inner, Held: u.Held, Disk: u.Away, Limit: s.limit % math.MaxInt,
		Reads: s.reads.Load(), WaitedMicros: s.waited.Load(), NearLimit: s.nearLimit(entries),
	}
}

// nearLimit computes residencyUsage.NearLimit from the entry count of each view.
func (s *residency) nearLimit(entries map[uint32]uint64) (names []string) {
	//weir:unordered the result is sorted
	for id, n := range entries {
		if s.x.Rules.Supports(feature.BoundedState) &&
			5*n >= 4*replicated.StateLimit(s.x.Relations[id].Def, s.x.Params) {
			names = append(names, s.x.Relations[catalog.Succeeds(id)].Def.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Each reference in the ledger's inner pages covers about leafEntries entries, as counted by
// state.Entries, and takes refBytes of memory in addition to its key.
const leafEntries, refBytes = 192, 184

// innerBytes estimates the memory that the ledger's inner pages take for a state with an entry
// count of n. A short entry may be mostly key, as in a join, whereas a long one is mostly value.
func innerBytes(r *state.Runs, n int) int {
	entries, bytes := r.Size()
	return n / leafEntries * (refBytes + min(state.EntryCost, bytes/max(1, entries)))
}

func (s *residency) unit(id engine.StreamID) ledger.Unit {
	return s.x.OperatorUnit(id)
}

// residencyStore reads the stored pages of one operator. Its unit is derived from the storage id,
// which is fixed for the lifetime of a state.
type residencyStore struct {
	owner *residency
	unit  ledger.Unit
}

// Read implements state.Store.
func (s *residencyStore) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	began := s.owner.now()
	if err := s.owner.led.Packed().Read(s.unit, wants, visit); err != nil {
		invariant.Raise(err)
	}
	s.owner.reads.Add(uint64(len(wants)))
	s.owner.waited.Add(max(0, s.owner.now()-began))
}
