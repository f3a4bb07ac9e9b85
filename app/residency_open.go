package app

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"weir/ledger"
	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/stream/engine"
	"weir/stream/state"
)

// readAtStart limits the total cost, in bytes, of the states that are loaded at startup, unless the
// memory limit is lower. Loading verifies the pages, and corruption found at startup can still be
// repaired by falling back to the previous checkpoint. Of the other states only the inner pages are
// read, which are about 1% of their size.
const readAtStart = 64 << 20

// sampleLeaves is the number of leaves sampled to estimate the entry size of a state that is not
// loaded.
const sampleLeaves = 8

// A state takes any key of a leaf that is shorter than state.MinSeparator to be complete.
const _ = uint(pages.MinSeparator - state.MinSeparator)

// Open restores the operator state of a newly defined engine from the last checkpoint. It waits
// until that checkpoint's journal has been packed. If each is not nil, it must call f for 0 to n-1,
// and may do so in parallel.
//
// Open returns ledger.ErrCorrupt, engine.ErrState or an error of the store.
func (s *residency) Open(each func(n int, f func(i int))) error {
	if err := s.led.Pack(); err != nil {
		return err
	}
	p := s.led.Packed()
	operators, ids := map[ledger.Unit]*state.Runs{}, map[ledger.Unit]engine.StreamID{}
	s.x.Engine.Operators(func(id engine.StreamID, r *state.Runs) {
		operators[s.unit(id)], ids[s.unit(id)] = r, id
	})
	relations := make(map[uint64]uint32, len(s.x.Relations))
	//weir:unordered fills a map
	for id := range s.x.Relations {
		relations[s.x.StorageOf(id)] = id
	}
	var jobs []func() error
	left := min(s.limit, readAtStart)
	for _, u := range slices.SortedFunc(maps.Keys(p.States), ledger.Unit.Compare) {
		id, ok := ids[u]
		if !ok {
			id.Relation = relations[binary.BigEndian.Uint64(u[1:])]
			id.Stream = int(binary.BigEndian.Uint32(u[9:]))
		}
		switch r, cost := operators[u], costOf(p.States[u]); {
		case r == nil: // watermarks and cursors, which share one map in the engine
			if err := s.load(p, u, id); err != nil {
				return err
			}
		case cost <= left:
			left -= cost
			jobs = append(jobs, func() error { return s.load(p, u, id) })
		default:
			jobs = append(jobs, func() error { return s.openLazily(p, u, r) })
		}
	}
	errs := make([]error, len(jobs))
	if each != nil {
		each(len(jobs), func(i int) { errs[i] = jobs[i]() })
	} else {
		for i, job := range jobs {
			errs[i] = job()
		}
	}
	s.x.Engine.SavedAll()
	s.x.Weigh()
	return errors.Join(errs...)
}

func costOf(s *pages.State) (cost int) {
	for l := range s.Leaves() {
		cost += l.Cost
	}
	return cost
}

// load reads an entire state into memory.
func (s *residency) load(p *layout.Packed, u ledger.Unit, id engine.StreamID) error {
	var b entryBuffer
	if err := p.Scan(u, b.add); err != nil {
		return err
	}
	if err := s.x.Engine.LoadStream(id, b.next); err != nil {
		return fmt.Errorf("operator state %x: %w", u[:], err)
	}
	return nil
}

// openLazily opens a state with each leaf as an evicted chunk. The cost of a leaf does not reveal
// its size if its entries are short, so a few leaves are sampled for an estimate.
func (s *residency) openLazily(p *layout.Packed, u ledger.Unit, r *state.Runs) error {
	stored := p.States[u]
	var wants []pages.Want
	entries, step := 0, int(stored.Entries())/sampleLeaves+1
	for l := range stored.Leaves() {
		if entries >= len(wants)*step {
			wants = append(wants, pages.Want{From: l.Key, Entries: l.Entries})
		}
		entries += l.Entries
	}
	bytes, cost := 0, 0
	err := p.Read(u, wants, func(_ int, key, value []byte) {
		bytes, cost = bytes+len(key)+len(value), cost+max(len(key)+len(value), state.EntryCost)
	})
	if err != nil {
		return err
	}
	r.Open(&residencyStore{s, u}, func(yield func(state.Leaf) bool) {
		for l := range stored.Leaves() {
			guess := int(int64(l.Cost) * int64(bytes) / int64(cost))
			if !yield(state.Leaf{Key: l.Key, Entries: l.Entries, Cost: l.Cost, Bytes: guess}) {
				return
			}
		}
	})
	return nil
}

// entryBuffer holds the entries of one operator while they are loaded into the engine.
type entryBuffer struct {
	data []byte
	ends []int // end offsets in data of each key and each value
	at   int
}

func (s *entryBuffer) add(key, value []byte) bool {
	s.data = append(s.data, key...)
	s.ends = append(s.ends, len(s.data))
	s.data = append(s.data, value...)
	s.ends = append(s.ends, len(s.data))
	return true
}

func (s *entryBuffer) next() (key, value []byte, ok bool) {
	if s.at == len(s.ends) {
		return nil, nil, false
	}
	begin := 0
	if s.at > 0 {
		begin = s.ends[s.at-1]
	}
	mid, end := s.ends[s.at], s.ends[s.at+1]
	s.at += 2
	return s.data[begin:mid:mid], s.data[mid:end:end], true
}
