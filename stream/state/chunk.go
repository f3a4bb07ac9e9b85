package state

import "bytes"

// Sizes of chunks, in entries. They shape memory only and are never hashed. With smaller chunks a
// write copies less, but a step allocates and searches more.
const (
	chunkMax  = 128 // a chunk above this is cut
	chunkGoal = 96  // size that cuts aim at
	chunkMin  = 32  // a rewritten chunk below this takes its right neighbour in
	patchMax  = 16  // entries of a patch; with more the chunk is rewritten
)

// Sizes of chunks, in bytes of keys and values. They bound what a short write copies of long
// neighbours. A longer entry than chunkBytes has an oversized chunk of its own.
const (
	chunkBytes     = 32 << 10           // a chunk of several entries above this is cut
	chunkGoalBytes = chunkBytes * 3 / 4 // size that cuts aim at
	chunkMinBytes  = chunkBytes / 4     // from this size on, a chunk may have fewer than chunkMin
	patchBytes     = chunkBytes / 4     // with a larger patch the chunk is rewritten
	// maxShared is the longest common prefix that a page or a branch skips in searches.
	maxShared = 1 << 10
)

// MinSeparator is the length in bytes above which a branch holds only a prefix of a chunk's first
// key. Branches are never evicted, and many operators keep whole rows in their keys.
const MinSeparator = 256

// separator returns the shortest prefix of key that has MinSeparator bytes and exceeds floor, or
// else all of key.
func separator(floor, key []byte) []byte {
	n := 0
	for len(key) > MinSeparator && n < min(len(floor), len(key)) && floor[n] == key[n] {
		n++
	}
	return key[:min(len(key), max(n+1, MinSeparator))]
}

// underfull reports whether entries are too few to stand as a chunk.
func underfull(entries, bytes int) bool { return entries < chunkMin && bytes < chunkMinBytes }

// chunk is a run of entries: a base and a patch, which overrides it. A few writes into a chunk make
// a new patch and share the base, so that they copy a tenth of what rewriting it would; every
// patchMax of them the two become one.
//
// Each value of the patch has a mark before it: where in the base the entry stands, and what it
// does there.
type chunk struct{ base, patch page }

// What an entry of a patch does at its place in the base.
const (
	inserts  = iota // stands before the entry that is there
	replaces        // has another value for it
	deletes         // has none
)

const markBytes = 2

func mark(at, what int) [markBytes]byte { return [markBytes]byte{byte(at), byte(what)} }

// marked returns where entry i of the patch stands and what it does.
func (c *chunk) marked(i int) (at, what int) {
	v := c.patch.value(i)
	return int(v[0]), int(v[1])
}

// spot is a place in a chunk: the next entry of its base and the next of its patch.
type spot struct{ base, patch int }

// start is the first spot of a chunk.
func (c *chunk) start() spot { return c.settle(spot{}) }

// settle moves over deleted entries.
func (c *chunk) settle(s spot) spot {
	for s.patch < c.patch.len() {
		at, what := c.marked(s.patch)
		if at != s.base || what != deletes {
			break
		}
		s.base, s.patch = s.base+1, s.patch+1
	}
	return s
}

// end tells whether there is no entry at s or behind it.
func (c *chunk) end(s spot) bool {
	return s.base >= c.base.len() && s.patch >= c.patch.len()
}

// entry returns the entry at a settled spot before the end.
func (c *chunk) entry(s spot) (key, value []byte) {
	if s.patch < c.patch.len() {
		if at, _ := c.marked(s.patch); at == s.base {
			return c.patch.key(s.patch), c.patch.value(s.patch)[markBytes:]
		}
	}
	return c.base.entry(s.base)
}

// next is the spot of the entry behind the one at s.
func (c *chunk) next(s spot) spot {
	if s.patch < c.patch.len() {
		if at, what := c.marked(s.patch); at == s.base {
			if s.patch++; what == inserts {
				return c.settle(s)
			}
		}
	}
	s.base++
	return c.settle(s)
}

// back is the spot of the entry before s; ok is false if there is none.
func (c *chunk) back(s spot) (_ spot, ok bool) {
	for s.patch > 0 {
		at, what := c.marked(s.patch - 1)
		switch {
		case what == inserts && at == s.base:
			return spot{s.base, s.patch - 1}, true
		case what == inserts || at < s.base-1: // the base's entry lies between
			return spot{s.base - 1, s.patch}, true
		case what == replaces:
			return spot{s.base - 1, s.patch - 1}, true
		}
		s.base, s.patch = s.base-1, s.patch-1
	}
	return spot{s.base - 1, 0}, s.base > 0
}

// last is the spot behind the last entry.
func (c *chunk) last() spot { return spot{c.base.len(), c.patch.len()} }

// found is where a key stands in a chunk, or would.
type found struct {
	spot
	inBase, inPatch bool
}

// behind is the spot behind the key.
func (f *found) behind() spot {
	s := f.spot
	if f.inBase {
		s.base++
	}
	if f.inPatch {
		s.patch++
	}
	return s
}

// seek finds a key, at or behind a spot; the spot that it gives is not settled.
func (c *chunk) seek(key []byte, from spot) found {
	f := found{spot: from}
	f.base, f.inBase = c.base.seek(key, from.base)
	f.patch, f.inPatch = c.patch.seek(key, from.patch)
	return f
}

// value is that of a key that was sought, nil if it is not there.
func (c *chunk) value(f found) []byte {
	if f.inPatch {
		return written(c.patch.value(f.patch))
	}
	if f.inBase {
		return c.base.value(f.base)
	}
	return nil
}

// low is a key that none in the chunk is below; it may be one that was deleted.
func (c *chunk) low() []byte {
	if c.patch.len() > 0 {
		if first := c.patch.key(0); c.base.len() == 0 || bytes.Compare(first, c.base.key(0)) < 0 {
			return first
		}
	}
	return c.base.key(0)
}

// straight is how many entries of the base from s on follow each other without the patch.
func (c *chunk) straight(s spot) int {
	to := c.base.len()
	if s.patch < c.patch.len() {
		to, _ = c.marked(s.patch)
	}
	return to - s.base
}

// each visits the entries from a settled spot on until visit returns false, and tells whether it
// never did.
func (c *chunk) each(s spot, visit func(key, value []byte) bool) bool {
	for !c.end(s) {
		for to := s.base + c.straight(s); s.base < to; s.base++ {
			if !visit(c.base.entry(s.base)) {
				return false
			}
		}
		if s.patch == c.patch.len() {
			return true
		}
		at, what := c.marked(s.patch)
		if what != deletes &&
			!visit(c.patch.key(s.patch), c.patch.value(s.patch)[markBytes:]) {
			return false
		}
		if s.patch++; what != inserts {
			s.base = at + 1
		}
	}
	return true
}
