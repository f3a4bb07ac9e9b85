package machine

import (
	"sync/atomic"

	"weir/stream/engine"
	"weir/stream/state"
)

// accept commits a step. If m.Leaving is set, it also takes a checkpoint and evicts all operator
// state.
func (m *Machine) accept() {
	if m.Eng.Accept(); !m.Leaving {
		return
	}
	var all []state.PooledState
	stores := map[*state.Runs]*stored{}
	m.Eng.Operators(func(_ engine.StreamID, r *state.Runs) {
		s := m.stores[r]
		if s == nil {
			s = &stored{}
		}
		s.reads = new(Reads) // do not count the reads made for the copy
		var entries []state.Change
		r.Save(func(key, value []byte) {
			entries = append(entries, state.Change{Key: key, Value: value})
		})
		s.Runs, s.reads = state.Runs{}, &m.Reads
		s.Apply(entries)
		r.Checkpointed()
		stores[r], all = s, append(all, state.PooledState{Runs: r, Store: s})
	})
	m.stores = stores
	new(state.BufferPool).Evict(all, false)
	m.Eng.SavedAll()
}

// stored is a copy of an operator's state that serves as its state.Store.
type stored struct {
	state.Runs
	reads *Reads
}

// Reads counts the reloads of evicted state on a machine with Leaving set.
type Reads struct {
	Chunks atomic.Int64
	Waits  atomic.Int64 // calls to the store, each for one or more chunks
}

// Read implements state.Store.
func (s *stored) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	s.reads.Waits.Add(1)
	s.reads.Chunks.Add(int64(len(wants)))
	for i, w := range wants {
		s.Version().Scan(w.From, w.Below, func(key, value []byte) bool {
			visit(i, key, value)
			w.Entries--
			return w.Entries > 0
		})
	}
}
