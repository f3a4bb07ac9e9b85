package state

import "bytes"

// Runs is an ordered keyspace in memory: the state of one operator, or one stored relation.
//
//	root ──► branch ──► branch             immutable, at most branchMax chunks
//	           │
//	           └─► chunk ──► chunk         immutable, at most chunkMax entries
//	                 │
//	                 ├ base                a packed page
//	                 └ patch               a small one over it: what was written since
//
// A sorted batch of net writes makes new patches for the chunks that it touches, or rewrites them,
// and the branches over them, and shares all others, so a version is a slice of pointers: a reader
// keeps its version for free, Discard goes back to the last accepted one whatever happened in
// between, and the garbage collector sees few pointers. Cost for each touched chunk: one patch, a
// share of its branch, and of the root (a pointer for some thousands of entries) per Apply; it is
// made for batches. Of what a write copies only the root grows with the state.
//
// Versions may be read by several goroutines at once, unless the Runs is in a Pot: reading brings
// chunks back then, and all its versions belong to one goroutine at a time.
type Runs struct {
	cur, accepted Version
	scratch       *builder
	turn          uint8 // counts checkpoints, and goes round: see Pot
	usage         Usage
	long          [][]byte // keys of writes that were too long: see TooLong
	extents       *extents // see Meter; cur and accepted do not have it
}

// Version is one immutable version of a Runs. The zero value is empty.
type Version struct {
	branches []*branch
	ends     []int // of each branch, the cost of the entries up to its end
	size
	shelf   *loader  // nil if no chunk has ever been evicted
	extents *extents // nil unless seeks are metered
}

// Version returns the current version, writes that are not accepted included.
func (r *Runs) Version() Version {
	v := r.cur
	v.extents = r.extents
	return v
}

// Accepted implements Operator: the version of the last Accept.
func (r *Runs) Accepted() Version { return r.accepted }

// Accept implements Operator.
func (r *Runs) Accept() { r.accepted = r.cur }

// Discard implements Operator.
func (r *Runs) Discard() { r.cur = r.accepted }

// Clear drops all entries. Versions that were taken before stay as they are.
func (r *Runs) Clear() { *r = Runs{turn: r.turn} }

// Take replaces the state by that of another Runs, which it clears. Evicted chunks are still read
// from the same store.
func (r *Runs) Take(from *Runs) {
	*r = *from
	from.Clear()
}

// Restore replaces the state by an earlier version of another Runs, which must not be used again.
// No chunk may have been evicted since that version was accepted.
func (r *Runs) Restore(from *Runs, v Version) { *r = Runs{cur: v, accepted: v, turn: from.turn} }

// Size implements Operator: of the accepted version; bytes are those of keys and values, and in
// part a guess after Open.
func (r *Runs) Size() (entries, bytes int) { return r.accepted.entries, max(0, r.accepted.bytes) }

// Save implements Operator.
func (r *Runs) Save(visit func(key, value []byte)) {
	r.accepted.Each(visit)
}

// Load implements Operator. Keys must come in strictly ascending order.
func (r *Runs) Load(next func() (key, value []byte, ok bool)) error {
	b := builder{turn: r.turn}
	var last []byte
	for n := 0; ; n++ {
		key, value, ok := next()
		if !ok {
			break
		}
		if n > 0 && bytes.Compare(last, key) >= 0 || value == nil {
			return ErrOrder
		}
		last = append(last[:0], key...)
		b.add(key, value)
	}
	r.cur = b.finish()
	r.accepted = r.cur
	return nil
}

// Apply makes a new current version with the net writes, whose keys are strictly ascending; a
// nil value deletes, and deleting what is absent does nothing. The slices are copied.
func (r *Runs) Apply(changes []Change) {
	if len(changes) > 0 {
		r.Complete(changes, nil)
	}
}

// FreeBelow drops every entry whose key is below bound and returns how many there were.
func (r *Runs) FreeBelow(bound []byte) int {
	v := r.cur
	if len(v.branches) == 0 || bytes.Compare(v.branches[0].low(0), bound) >= 0 {
		return 0
	}
	at := v.find(bound, place{})
	c, b := v.open(at), r.build()
	b.at = v.next(at)
	b.copy(&c.chunk, c.seek(bound, spot{}).spot, c.last())
	b.shareUpTo(place{branch: len(v.branches)})
	r.cur = b.finish()
	return v.entries - r.cur.entries
}

// FreeSome drops the first entries whose key is below bound, most of them at most, and returns how
// many there were.
func (r *Runs) FreeSome(bound []byte, most int) int {
	if low := r.cur.low(place{}); low == nil || bytes.Compare(low, bound) >= 0 {
		return 0
	}
	if key := r.cur.nth(max(0, most)); key != nil && bytes.Compare(key, bound) < 0 {
		bound = key
	}
	return r.FreeBelow(bound)
}

// Weight returns the number of entries that one counts as: its cost in units of EntryCost.
func Weight(key, value []byte) int { return weightOf(costOf(len(key), len(value))) }

func weightOf(cost int) int { return (cost + EntryCost - 1) / EntryCost }

// FreeWeight drops the first entries whose key is below bound until their cost reaches the given
// weight, and returns the weight of their total cost.
func (r *Runs) FreeWeight(bound []byte, weight int) int {
	if low := r.cur.low(place{}); low == nil || bytes.Compare(low, bound) >= 0 {
		return 0
	}
	if key := r.cur.after(weight * EntryCost); key != nil && bytes.Compare(key, bound) < 0 {
		bound = key
	}
	before := r.cur.cost
	r.FreeBelow(bound)
	return weightOf(before - r.cur.cost)
}

// after returns the first key whose predecessors cost at least cost, or nil if there is none.
func (v Version) after(cost int) []byte {
	for i, b := range v.branches {
		if cost >= b.cost {
			cost -= b.cost
			continue
		}
		at := place{branch: i}
		for cost >= int(b.links[at.chunk].cost) {
			cost -= int(b.links[at.chunk].cost)
			at.chunk++
		}
		c := Cursor{v: v}
		for c.enter(at); cost > 0; c.Next() {
			key, value := c.Entry()
			cost -= costOf(len(key), len(value))
		}
		key, _ := c.Entry()
		return key
	}
	return nil
}

// nth returns the key of the entry that has n before it, nil if there is none.
func (v Version) nth(n int) []byte {
	for i, b := range v.branches {
		if n >= b.entries {
			n -= b.entries
			continue
		}
		at := place{branch: i}
		for n >= int(b.links[at.chunk].entries) {
			n -= int(b.links[at.chunk].entries)
			at.chunk++
		}
		c := Cursor{v: v}
		for c.enter(at); n > 0; n-- {
			c.Next()
		}
		key, _ := c.Entry()
		return key
	}
	return nil
}

// place is a chunk of a version: its branch, and its number there.
type place struct{ branch, chunk int }

// find returns the chunk that holds key or would: the last one, from on, whose separator is
// not above it, or from itself.
func (v Version) find(key []byte, from place) place {
	if from.branch >= len(v.branches) {
		return from
	}
	// Sorted batches mostly stay near: the steps from here on double until one goes too far.
	lo, hi := from.branch+1, from.branch+1
	for step := 1; hi < len(v.branches) && bytes.Compare(v.branches[hi].low(0), key) <= 0; step *= 2 {
		lo, hi = hi+1, hi+step
	}
	for hi = min(hi, len(v.branches)); lo < hi; {
		mid := (lo + hi) / 2
		if bytes.Compare(v.branches[mid].low(0), key) <= 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	if lo-1 != from.branch {
		from = place{branch: lo - 1}
	}
	from.chunk = v.branches[from.branch].find(key, from.chunk)
	return from
}

// at returns the chunk at a place, nil behind the last. It may be away: see open.
func (v Version) at(p place) *link {
	if p.branch >= len(v.branches) {
		return nil
	}
	return &v.branches[p.branch].links[p.chunk]
}

// beside reports whether the chunk at a place is oversized, and its separator shows that its entry
// does not have the given key. The key then compares with that entry as with the separator.
func (v Version) beside(p place, key []byte) bool {
	if l := v.at(p); l == nil || !l.oversized() {
		return false
	}
	low := v.low(p)
	return !bytes.HasPrefix(key, low) || len(low) < min(len(key), MinSeparator)
}

// low returns the separator of the chunk at a place, nil behind the last.
func (v Version) low(p place) []byte {
	if p.branch >= len(v.branches) {
		return nil
	}
	return v.branches[p.branch].low(p.chunk)
}

// next is the place behind p, which is one of a chunk.
func (v Version) next(p place) place {
	if p.chunk++; p.chunk == len(v.branches[p.branch].links) {
		p = place{branch: p.branch + 1}
	}
	return p
}

// previous is the place before p; ok is false at the first.
func (v Version) previous(p place) (_ place, ok bool) {
	if p.chunk > 0 {
		return place{p.branch, p.chunk - 1}, true
	}
	if p.branch == 0 {
		return p, false
	}
	return place{p.branch - 1, len(v.branches[p.branch-1].links) - 1}, true
}

// Len returns the number of entries.
func (v Version) Len() int { return v.entries }

// ProbeSorted implements Reader.
func (v Version) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	ahead := lookahead{v: v, n: len(keys), key: func(i int) []byte { return keys[i] }}
	v.fetch(ahead.n, ahead.key)
	at, from, paid := place{}, spot{}, v.free()
	for i, key := range keys {
		if next := ahead.find(i); next != at {
			at, from, paid = next, spot{}, v.free()
		}
		if v.entries == 0 || v.beside(at, key) {
			v.reachBeside(at, key)
			visit(i, nil)
			continue
		}
		c := v.open(at)
		f := c.seek(key, from)
		if from = f.spot; !paid {
			paid = v.reach(at, c.costBefore(from))
		}
		visit(i, c.value(f))
	}
}

// Scan implements Reader.
func (v Version) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	at := v.find(lo, place{})
	c := v.use(at)
	if c == nil {
		return
	}
	below := func(key, value []byte) bool {
		return (hi == nil || bytes.Compare(key, hi) < 0) && visit(key, value)
	}
	from := c.settle(c.seek(lo, spot{}).spot)
	if !v.free() {
		v.reach(at, c.costBefore(from))
	}
	for c != nil && c.each(from, below) {
		at = v.next(at)
		if c = v.open(at); c != nil {
			from = c.start()
		}
	}
}

// Each visits all entries in order.
func (v Version) Each(visit func(key, value []byte)) {
	v.Scan(nil, nil, func(key, value []byte) bool {
		visit(key, value)
		return true
	})
}

// ScanPrefix visits the entries whose key starts with prefix, in order.
func (v Version) ScanPrefix(prefix []byte, visit func(key, value []byte) bool) {
	v.Scan(prefix, nil, func(key, value []byte) bool {
		return bytes.HasPrefix(key, prefix) && visit(key, value)
	})
}
