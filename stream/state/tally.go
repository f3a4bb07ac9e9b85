package state

import "bytes"

// tally tracks the memory usage of one Runs incrementally from block to block. With tens of
// thousands of branches, examining each one would dominate the time of a block. Instead, tally
// compares the old and new roots pointer by pointer and examines only the branches that differ.
type tally struct {
	branches  []*branch // the branches that are currently counted
	turn, lag uint8     // the checkpoint counter and lag for which pinned chunks were counted
	usage     Usage     // excluding Reads
	bytes     int       // size of keys and values
}

// census is the memory usage of the chunks of one branch.
type census struct {
	resident, pinned, evicted int32 // in units of censusUnit
	counted                   bool
}

// censusUnit is the granularity of a census in bytes, chosen so that 32 bits suffice for a branch
// of maximum-size entries.
const censusUnit = 16

// follow updates the tally to describe a new root.
func (t *tally) follow(now []*branch, turn, lag uint8) {
	old := t.branches
	if t.turn != turn || t.lag != lag { // happens twice per checkpoint
		t.turn, t.lag = turn, lag
		for _, br := range old {
			if br.census.resident > 0 {
				t.drop(br)
				t.take(br)
			}
		}
	}
	t.branches = now
	for {
		n := sameBranches(old, now)
		old, now = old[n:], now[n:]
		switch {
		case len(old) == 0 && len(now) == 0:
			return
		case len(now) == 0 || len(old) > 0 && bytes.Compare(old[0].low(0), now[0].low(0)) <= 0:
			t.drop(old[0])
			old = old[1:]
		default:
			t.take(now[0])
			now = now[1:]
		}
	}
}

// sameBranches returns the length of the common prefix of two roots.
func sameBranches(a, b []*branch) int {
	n := min(len(a), len(b))
	if n > 0 && &a[0] == &b[0] {
		return n
	}
	b = b[:n]
	for i, br := range a[:n] {
		if br != b[i] {
			return i
		}
	}
	return n
}

func (br *branch) memory() int {
	n := branchMemory + linkMemory*len(br.links) + len(br.lows)
	for _, low := range br.long {
		n += 2 * len(low) // the inner pages of the store hold it too
	}
	return n
}

// take adds a branch to the tally.
func (t *tally) take(br *branch) {
	br.census = census{counted: true}
	t.usage.Memory += br.memory()
	for i := range br.links {
		t.count(br, &br.links[i], 1)
	}
}

// drop removes a branch from the tally.
func (t *tally) drop(br *branch) {
	c := br.census
	t.add(br, census{resident: -c.resident, pinned: -c.pinned, evicted: -c.evicted})
	t.usage.Memory, t.bytes, br.census = t.usage.Memory-br.memory(), t.bytes-br.bytes, census{}
}

// count adds a chunk to the tally (sign 1) or removes it (sign -1), if its branch is being counted.
func (t *tally) count(br *branch, l *link, sign int) {
	if !br.census.counted {
		return
	}
	t.bytes += sign * int(l.bytes)
	switch n := int32(sign * ((l.size().memory() + censusUnit - 1) / censusUnit)); {
	case l.evicted():
		t.add(br, census{evicted: n})
	case l.pinned(t.turn, t.lag):
		t.add(br, census{resident: n, pinned: n})
	default:
		t.add(br, census{resident: n})
	}
}

func (t *tally) add(br *branch, by census) {
	c, u := &br.census, &t.usage
	c.resident, c.pinned, c.evicted = c.resident+by.resident, c.pinned+by.pinned, c.evicted+by.evicted
	u.Memory += censusUnit * int(by.resident)
	u.Held += censusUnit * int(by.pinned)
	u.Away += censusUnit * int(by.evicted)
}
