package state

// A seek may have to reload or copy a whole chunk, but nodes differ in where their chunks begin and
// which are in memory. A step therefore pays for extents, which depend on the entries alone:
//
//	entries, by cost  ├──┼─┼────┼──┼─┼───┼──┼─────┼─┼──┼──┤
//	extents           ├────────────┼────────────┼─────────┤
//	seeks                ↑ ↑   ↑                    ↑          reach two of them
//
// The offset of a key is the cost of the entries below it. A seek reaches the extent of that
// offset, and those of a long entry on either side. Neighbouring keys thus share a charge, and no
// step pays for more than the whole state.

const (
	// ExtentBytes is the size of an extent, as a cost. It is the most that a stored page may cost.
	ExtentBytes = 32 << 10
	// longCost is the cost above which an entry is long. It has a chunk of its own in any layout.
	longCost = 2 * ExtentBytes
)

// Meter is charged for the extents that one step reaches in all its states.
type Meter struct {
	// Charge is called with the number of further extents. It may panic.
	Charge func(extents int)
	// Prefetch is the cost of the chunks that may still be reloaded before their seeks are charged.
	// It affects only performance.
	Prefetch int
}

// Meter charges m for the seeks in the current version and in those that Version returns, once for
// each extent. A nil m ends that.
func (r *Runs) Meter(m *Meter) {
	if r.extents = nil; m != nil {
		r.extents = &extents{Meter: m}
	}
}

// Unmetered returns the version without its Meter, for a seek that not all nodes make.
func (v Version) Unmetered() Version {
	v.extents = nil
	return v
}

// extents is the set of the extents of a state that a step has reached.
type extents struct {
	*Meter
	bits []uint64
}

// add adds the extents between two offsets, and charges for the new ones.
func (x *extents) add(from, to int) {
	if words := to/ExtentBytes/64 + 1; words > len(x.bits) {
		x.bits = append(x.bits, make([]uint64, words-len(x.bits))...)
	}
	added := 0
	for i := from / ExtentBytes; i <= to/ExtentBytes; i++ {
		if bit := uint64(1) << (i % 64); x.bits[i/64]&bit == 0 {
			x.bits[i/64] |= bit
			added++
		}
	}
	if added > 0 {
		x.Charge(added)
	}
}

// has reports whether the set has all extents between two offsets.
func (x *extents) has(from, to int) bool {
	for i := from / ExtentBytes; i <= to/ExtentBytes; i++ {
		if i/64 >= len(x.bits) || x.bits[i/64]&(1<<(i%64)) == 0 {
			return false
		}
	}
	return true
}

// mayPrefetch deducts a chunk from Meter.Prefetch, and reports whether that sufficed.
func (x *extents) mayPrefetch(l *link) bool {
	if x == nil {
		return true
	}
	x.Prefetch -= int(l.cost)
	return x.Prefetch >= 0
}

// free reports whether seeks in the version cost nothing.
func (v *Version) free() bool { return v.extents == nil || v.entries == 0 }

// reach charges for a seek that has passed entries of the given cost in the chunk at p. It reports
// whether all further seeks in that chunk are paid for.
func (v *Version) reach(p place, passed int) (paid bool) {
	br := v.branches[p.branch]
	start := v.ends[p.branch] - br.cost
	for i := range br.links[:p.chunk] {
		start += int(br.links[i].cost)
	}
	l := &br.links[p.chunk]
	end := start + int(l.cost)
	lowest, highest := start, end+v.at(v.next(p)).longCost()
	if before, ok := v.previous(p); ok {
		lowest -= v.at(before).longCost()
	}
	switch offset := start + passed; offset {
	case start:
		v.extents.add(lowest, start+l.longCost())
	case end:
		v.extents.add(end-l.longCost(), highest)
	default:
		v.extents.add(offset, offset)
	}
	return v.extents.has(lowest, highest)
}

// reachBeside is reach for a key of which beside holds.
func (v *Version) reachBeside(p place, key []byte) {
	switch {
	case v.free():
	case string(key) > string(v.low(p)):
		v.reach(p, int(v.at(p).cost))
	default:
		v.reach(p, 0)
	}
}

// longCost returns the cost of the chunk if it is a long entry, and otherwise 0. l may be nil.
func (l *link) longCost() int {
	if l == nil || l.entries != 1 || l.cost <= longCost {
		return 0
	}
	return int(l.cost)
}

// costBefore returns the cost of the entries before a spot.
func (l *link) costBefore(s spot) (cost int) {
	short := int(l.cost) == EntryCost*int(l.entries) // so it suffices to count them
	of := func(key, value []byte) int {
		if short {
			return EntryCost
		}
		return costOf(len(key), len(value))
	}
	if short {
		cost = EntryCost * s.base
	}
	for i := 0; !short && i < s.base; i++ {
		cost += of(l.base.entry(i))
	}
	for i := range s.patch {
		at, what := l.marked(i)
		if what != inserts {
			cost -= of(l.base.entry(at))
		}
		if what != deletes {
			cost += of(l.patch.key(i), l.patch.value(i)[markBytes:])
		}
	}
	return cost
}
