package state

// SmallState is the memory, in bytes, below which a state stays whatever its pot holds.
const SmallState = 1 << 20

// What memory takes beside keys and values, in bytes.
const (
	entryMemory  = 3 * word  // a head and two places
	linkMemory   = 64 + 8    // a link and its head
	branchMemory = 128 + 2*8 // a branch, and its place in two roots
)

// Pot keeps the states of operators within one budget of memory. It counts its own bytes: the
// allocator would show what has left only after a collection.
//
// A hand goes round all chunks. One in which a key was sought since the hand last came by stays for
// another round; one that has been written since the last checkpoint that is packed must stay. The
// hand makes one round a block at most, so what every block needs is not read for every block. So a
// pot can be exceeded; a step is never refused.
type Pot struct {
	// Limit is in bytes. With 0 everything leaves that can, after every block.
	Limit int
	hand  int // the state at which chunks leave next
}

// Kept is a state and where its checkpoints go.
type Kept struct {
	Runs  *Runs
	Store Store
}

// Usage is how much of some states is where, in bytes as they take in memory. It is this node's
// own: nothing agreed may depend on it.
type Usage struct {
	Memory int // chunks that are here, and the branches over all
	Held   int // of Memory: what cannot leave before a checkpoint; 0 while nothing ever had to
	Away   int
	Reads  uint64 // chunks that have come back
}

// Add adds the usage of other states.
func (u *Usage) Add(o Usage) {
	*u = Usage{u.Memory + o.Memory, u.Held + o.Held, u.Away + o.Away, u.Reads + o.Reads}
}

func (s size) memory() int { return s.bytes + entryMemory*s.entries }

// RunsOf returns the Runs that the state of an operator is, or embeds.
func RunsOf(s Operator) *Runs { return s.(interface{ runs() *Runs }).runs() }

func (r *Runs) runs() *Runs { return r }

// Checkpointed tells a state that a checkpoint has its accepted version.
func (r *Runs) Checkpointed() { r.turn++ }

// Settle lets chunks leave until the pot fits, and returns the usage of all states then. packing
// says that stores do not have the last checkpoint yet, but the one before.
//
// It comes between two blocks: each state has nothing that is not accepted, and of its versions
// only the accepted one is read from now on. That one must be taken from the state again.
func (p *Pot) Settle(states []Kept, packing bool) (all Usage) {
	lag := lagOf(packing)
	for _, k := range states {
		if s := k.Runs.cur.shelf; s != nil {
			s.back, s.expected = nil, nil
		}
		all.Add(k.Runs.count(lag))
	}
	// The state at the hand comes twice: its end first, and last what lies before the hand.
	began := 0
	for i := 0; i <= len(states) && len(states) > 0 && all.Memory > p.Limit; i++ {
		p.hand %= len(states)
		k := states[p.hand]
		r, before := k.Runs, k.Runs.usage
		if before.Memory+before.Away >= min(SmallState, p.Limit) && r.cur.entries > 0 {
			if r.cur.shelf == nil {
				r.cur.shelf = &shelf{store: k.Store}
				r.accepted = r.cur
				all.Add(r.count(lag).minus(before))
				before = r.usage
			}
			s, end := r.cur.shelf, len(r.cur.branches)
			if i == 0 {
				began = s.hand
			} else if i == len(states) {
				end = min(end, began)
			}
			r.sweep(end, all.Memory-p.Limit, lag, p.Limit == 0)
			if all.Add(r.usage.minus(before)); s.hand < len(r.cur.branches) {
				break
			}
			s.hand = 0
		}
		if i < len(states) {
			p.hand++
		}
	}
	return all
}

// lagOf is by how many checkpoints stores are behind.
func lagOf(packing bool) uint8 {
	if packing {
		return 1
	}
	return 0
}

func (u Usage) minus(o Usage) Usage {
	return Usage{u.Memory - o.Memory, u.Held - o.Held, u.Away - o.Away, u.Reads - o.Reads}
}

// Usage is that of the state as its pot last left it.
func (r *Runs) Usage() Usage { return r.usage }

// count finds the usage.
func (r *Runs) count(lag uint8) Usage {
	v := r.cur
	if v.shelf == nil {
		r.usage = Usage{Memory: v.memory() + linkMemory*v.entries/chunkGoal}
		return r.usage
	}
	t := &v.shelf.tally
	t.follow(v.branches, r.turn, lag)
	r.usage = t.usage
	r.usage.Reads = v.shelf.reads
	r.cur.bytes, r.accepted.bytes = t.bytes, t.bytes // what was read is no guess any more
	return r.usage
}

// held tells whether the chunk may be newer than what stores have. As turns go round, an old one
// is now and then held for two checkpoints without need.
func (l *link) held(turn, lag uint8) bool { return turn-l.turn <= lag }

// sweep moves the hand on to the branch end, or until so many bytes have left; with all, chunks get
// no second chance. The state has been counted, and is again.
func (r *Runs) sweep(end, bytes int, lag uint8, all bool) {
	s := r.cur.shelf
	t := &s.tally
	for goal := t.usage.Memory - bytes; s.hand < end && t.usage.Memory > goal; s.hand++ {
		br := r.cur.branches[s.hand]
		for i := 0; i < len(br.links) && br.census.here > br.census.held; i++ {
			switch l := &br.links[i]; {
			case l.away() || l.held(r.turn, lag):
			case l.used && !all:
				l.used = false
			default:
				t.count(br, l, -1)
				l.chunk, l.used = chunk{}, false
				t.count(br, l, 1)
			}
		}
	}
	r.count(lag)
}
