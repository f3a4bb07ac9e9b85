package state

// SmallState is the size in bytes below which a state is not evicted, unless the buffer pool's
// limit is smaller still.
const SmallState = 1 << 20

// Memory overheads in bytes, in addition to keys and values.
const (
	entryMemory  = 3 * word  // a key head and two offsets
	linkMemory   = 64 + 8    // a link and its key head
	branchMemory = 128 + 4*8 // a branch, and its pointers and offsets in two roots
)

// BufferPool keeps operator state within a memory limit by evicting chunks with the CLOCK
// algorithm. It does its own accounting, because the Go allocator would reflect evictions only
// after a garbage collection.
//
// The clock hand sweeps over the chunks of all states. A chunk in which a key was sought since the
// hand last passed gets a second chance. A dirty chunk, one written since the last checkpoint that
// the stores have, is pinned. The hand makes at most one revolution per block, so that chunks that
// every block needs are not reloaded for every block.
//
// The limit is therefore soft: the pool can exceed it, and a step never fails for lack of memory.
type BufferPool struct {
	// Limit is in bytes. If it is 0, every chunk that is not pinned is evicted after each block.
	Limit int
	hand  int // the CLOCK hand: index of the next state to evict from
}

// PooledState is an operator state together with the store that holds its checkpoints.
type PooledState struct {
	Runs  *Runs
	Store Store
}

// Usage describes how much operator state is in memory and how much is evicted, in bytes of memory.
// It is local to this node, so replicated state must never depend on it.
type Usage struct {
	Memory int // resident chunks, plus the branches that index all chunks
	Held   int // the part of Memory that is pinned until a checkpoint; 0 before any eviction
	Away   int
	Reads  uint64 // number of chunks reloaded
}

// Add adds the usage of other states.
func (u *Usage) Add(o Usage) {
	*u = Usage{u.Memory + o.Memory, u.Held + o.Held, u.Away + o.Away, u.Reads + o.Reads}
}

func (s size) memory() int { return s.bytes + entryMemory*s.entries }

// RunsOf returns the Runs that an operator state is or embeds.
func RunsOf(s Operator) *Runs { return s.(interface{ runs() *Runs }).runs() }

func (r *Runs) runs() *Runs { return r }

// Checkpointed records that a checkpoint contains the state's accepted version.
func (r *Runs) Checkpointed() { r.turn++ }

// Evict evicts chunks until the states fit in the pool, and returns their total usage afterwards.
// packing is set if the last checkpoint is still being written, so that the stores have only the
// one before it.
//
// It must be called between blocks, when no state has unaccepted changes. It invalidates all
// earlier versions: afterwards only the accepted version may be read, and callers must obtain it
// from the state again.
func (p *BufferPool) Evict(states []PooledState, packing bool) (all Usage) {
	lag := lagOf(packing)
	for _, k := range states {
		if s := k.Runs.cur.shelf; s != nil {
			s.reloaded, s.expected = nil, nil
		}
		all.Add(k.Runs.count(lag))
	}
	// The state under the hand is visited twice: first from its own hand to its end, and at the end of
	// the revolution from its start to where that hand began.
	began := 0
	for i := 0; i <= len(states) && len(states) > 0 && all.Memory > p.Limit; i++ {
		p.hand %= len(states)
		k := states[p.hand]
		r, before := k.Runs, k.Runs.usage
		if before.Memory+before.Away >= min(SmallState, p.Limit) && r.cur.entries > 0 {
			if r.cur.shelf == nil {
				r.cur.shelf = &loader{store: k.Store}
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

// lagOf returns the number of checkpoints by which the stores lag behind.
func lagOf(packing bool) uint8 {
	if packing {
		return 1
	}
	return 0
}

func (u Usage) minus(o Usage) Usage {
	return Usage{u.Memory - o.Memory, u.Held - o.Held, u.Away - o.Away, u.Reads - o.Reads}
}

// Usage returns the usage of the state as of the last call of BufferPool.Evict.
func (r *Runs) Usage() Usage { return r.usage }

// count updates and returns the usage of the state.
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
	// reloading replaces estimated sizes with exact ones
	r.cur.bytes, r.accepted.bytes = t.bytes, t.bytes
	return r.usage
}

// pinned reports whether the chunk may be newer than the copy in the store. The checkpoint counter
// wraps around, so an old chunk is occasionally pinned for two checkpoints unnecessarily.
func (l *link) pinned(turn, lag uint8) bool { return turn-l.turn <= lag }

// sweep advances the CLOCK hand until it reaches the branch end or has evicted the given number of
// bytes. If all is set, referenced chunks get no second chance. The state's usage must be up to
// date on entry, and is again on return.
func (r *Runs) sweep(end, bytes int, lag uint8, all bool) {
	s := r.cur.shelf
	t := &s.tally
	for goal := t.usage.Memory - bytes; s.hand < end && t.usage.Memory > goal; s.hand++ {
		br := r.cur.branches[s.hand]
		for i := 0; i < len(br.links) && br.census.resident > br.census.pinned; i++ {
			switch l := &br.links[i]; {
			case l.evicted() || l.pinned(r.turn, lag):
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
