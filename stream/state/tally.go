package state

import "bytes"

// tally is the usage of one Runs, kept from block to block. A look at each branch would take longer
// than all else in a block once there are tens of thousands; so it compares two roots, pointer by
// pointer, and looks at the branches in which they differ.
type tally struct {
	branches  []*branch // that are counted: each has its census taken
	turn, lag uint8     // by which held is counted
	usage     Usage     // without reads
	bytes     int       // of keys and values
}

// census is the usage of the chunks of a branch.
type census struct {
	here, held, away int32 // in units of censusUnit
	taken            bool
}

// censusUnit lets 32 bits count a branch of the longest entries.
const censusUnit = 16

// follow makes it the tally of another root.
func (t *tally) follow(now []*branch, turn, lag uint8) {
	old := t.branches
	if t.turn != turn || t.lag != lag { // twice for each checkpoint
		t.turn, t.lag = turn, lag
		for _, br := range old {
			if br.census.here > 0 {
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

// sameBranches is how many branches both roots begin with.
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

func (br *branch) memory() int { return branchMemory + linkMemory*len(br.links) + len(br.lows) }

// take counts a branch.
func (t *tally) take(br *branch) {
	br.census = census{taken: true}
	t.usage.Memory += br.memory()
	for i := range br.links {
		t.count(br, &br.links[i], 1)
	}
}

// drop takes a branch out of the count.
func (t *tally) drop(br *branch) {
	c := br.census
	t.add(br, census{here: -c.here, held: -c.held, away: -c.away})
	t.usage.Memory, t.bytes, br.census = t.usage.Memory-br.memory(), t.bytes-br.bytes, census{}
}

// count counts a chunk once more, or with -1 once less, if its branch is counted.
func (t *tally) count(br *branch, l *link, sign int) {
	if !br.census.taken {
		return
	}
	t.bytes += sign * int(l.bytes)
	switch n := int32(sign * ((l.size().memory() + censusUnit - 1) / censusUnit)); {
	case l.away():
		t.add(br, census{away: n})
	case l.held(t.turn, t.lag):
		t.add(br, census{here: n, held: n})
	default:
		t.add(br, census{here: n})
	}
}

func (t *tally) add(br *branch, by census) {
	c, u := &br.census, &t.usage
	c.here, c.held, c.away = c.here+by.here, c.held+by.held, c.away+by.away
	u.Memory += censusUnit * int(by.here)
	u.Held += censusUnit * int(by.held)
	u.Away += censusUnit * int(by.away)
}
