package state

import (
	"bytes"
	"slices"
)

// scratchMax is how many bytes of entries a builder keeps room for between two versions.
const scratchMax = 64 << 10

// builder makes a version from entries and from chunks and branches of an old one, in ascending
// order.
type builder struct {
	v     Version
	links []link   // chunks that have no branch yet
	lows  [][]byte // their separators
	open  draft    // entries that have no chunk yet
	floor []byte   // no closed chunk has a greater key, and no open entry a smaller one

	turn  uint8 // of what it writes
	old   Version
	at    place   // chunks of old before this one are taken over or replaced
	fresh *branch // a copy of the branch at which at is: its chunks are written in place
	sized int     // branches of old before this one are shared, or taken off v.size

	wrote   bool  // something differs from the old version
	ops     []op  // of one chunk, see edited
	patches draft // scratch of patch
}

// build begins a version out of the current one. The builder is good until the next call: its
// memory is kept.
func (r *Runs) build() *builder {
	if r.scratch == nil {
		r.scratch = &builder{}
	}
	r.scratch.begin(r.cur, r.turn)
	return r.scratch
}

// ChangeBytes is the size of a Change without its key and value.
const ChangeBytes = 48

// ScratchBytes estimates the memory that is kept only to speed up the next write or reload.
func (r *Runs) ScratchBytes() (n int) {
	if b := r.scratch; b != nil {
		n = cap(b.open.data) + cap(b.patches.data) + linkMemory*(cap(b.links)+cap(b.ops))
	}
	if s := r.cur.shelf; s != nil {
		n += cap(s.draft.data)
	}
	return n
}

// ReleaseScratch drops that memory.
func (r *Runs) ReleaseScratch() {
	if r.scratch = nil; r.cur.shelf != nil {
		r.cur.shelf.draft = draft{}
	}
}

// begin empties the builder, of whatever it may have been left with.
func (b *builder) begin(old Version, turn uint8) {
	b.open.reset()
	*b = builder{
		links: b.links[:0], lows: b.lows[:0], open: b.open, old: old, turn: turn,
		ops: b.ops[:0], patches: b.patches,
	}
}

// add adds an entry.
func (b *builder) add(key, value []byte) {
	if b.open.add(key, nil, value); b.overfull() {
		b.trim()
	}
}

func (b *builder) overfull() bool {
	return b.open.len() >= chunkMax || len(b.open.data) > chunkBytes
}

// trim closes chunks at the front of the open entries until the rest may grow.
func (b *builder) trim() {
	for b.overfull() {
		n := min(chunkGoal, b.open.len())
		for n > 1 && b.open.ends[2*n] > chunkGoalBytes {
			n--
		}
		b.flush(n)
	}
}

// addAll adds the entries of writes that have values. Whole chunks of them are copied only once,
// into their pages.
func (b *builder) addAll(writes []Change) {
	for len(writes) > 0 {
		if len(writes) >= chunkGoal && !b.wants() {
			if p, s, ok := pack(writes[:chunkGoal]); ok {
				b.seal()
				b.push(newLink(chunk{base: p}, s, b.turn), nil)
				writes = writes[chunkGoal:]
				continue
			}
		}
		if writes[0].Value != nil {
			b.add(writes[0].Key, writes[0].Value)
		}
		writes = writes[1:]
	}
}

// copy adds the entries of c between two spots.
func (b *builder) copy(c *chunk, from, to spot) {
	for ; from.patch < to.patch; from.patch++ {
		at, what := c.marked(from.patch)
		b.copyPage(c.base, from.base, at)
		if what != deletes {
			b.add(c.patch.key(from.patch), c.patch.value(from.patch)[markBytes:])
		}
		if from.base = at; what != inserts {
			from.base++
		}
	}
	b.copyPage(c.base, from.base, to.base)
}

// copyPage adds entries from..to-1 of p.
func (b *builder) copyPage(p page, from, to int) {
	for from < to {
		end := min(to, from+chunkMax-b.open.len())
		b.open.copy(p, from, end)
		b.trim()
		from = end
	}
}

// shareUpTo takes over the chunks of the old version from at to the one before to.
func (b *builder) shareUpTo(to place) {
	if b.fresh != nil {
		b.leave(to)
	}
	for ; b.at.branch < to.branch; b.at = (place{branch: b.at.branch + 1}) {
		if b.at.chunk == 0 && b.closed() {
			b.shareBranches(b.at.branch, to.branch)
			b.at = place{branch: to.branch}
			break
		}
		br := b.old.branches[b.at.branch]
		b.shareLinks(br, b.at.chunk, len(br.links))
	}
	if b.at.chunk < to.chunk {
		b.shareLinks(b.old.branches[b.at.branch], b.at.chunk, to.chunk)
	}
	b.at = to
}

// replace takes over the chunks before to, and leaves that one to whoever adds its entries.
func (b *builder) replace(to place) {
	b.shareUpTo(to)
	b.wrote = true
	if len(b.old.branches) > 0 {
		b.raiseFloor(b.old.low(to))
		b.at = b.old.next(to)
	}
}

// raiseFloor takes the separator of the old chunk in or after which the next entries lie. It stands
// in for the last key of the shared chunks, which may have been evicted.
func (b *builder) raiseFloor(low []byte) {
	if b.open.len() == 0 && bytes.Compare(low, b.floor) > 0 {
		b.floor = low
	}
}

// leave ends writing in place: the branch stays as it is, or, if to is in it, the chunks before to.
func (b *builder) leave(to place) {
	if b.at.branch < to.branch {
		b.grow(b.fresh)
		b.at = place{branch: b.at.branch + 1}
	} else {
		b.shareLinks(b.fresh, 0, to.chunk)
		b.at = to
	}
	b.fresh = nil
}

// enter copies the branch of a chunk, so that the chunk can be replaced in place, unless chunks of
// it are in new branches already or what is open before it cannot stand.
func (b *builder) enter(to place) bool {
	if b.at.branch == to.branch && (b.fresh != nil || b.at.chunk > 0) {
		return b.fresh != nil
	}
	b.shareUpTo(place{branch: to.branch})
	if !b.closed() {
		return false
	}
	br := *b.old.branches[to.branch]
	br.links, br.census = slices.Clone(br.links), census{}
	b.fresh = &br
	return true
}

// wants tells whether what is open is too small to stand as a chunk.
func (b *builder) wants() bool {
	n := b.open.len()
	return n > 0 && underfull(n, len(b.open.data))
}

// closed closes what is open, and tells whether that could be.
func (b *builder) closed() bool {
	if m := len(b.links); b.wants() || m > 0 && m < branchMin {
		return false
	}
	b.seal()
	b.cut(len(b.links))
	return true
}

// shareLinks takes whole chunks over, or their entries while the open chunk is too small to stand.
func (b *builder) shareLinks(br *branch, from, to int) {
	for i := from; i < to; i++ {
		l := &br.links[i]
		if b.wants() && !l.oversized() {
			if l.evicted() {
				b.old.shelf.load([]missingChunk{{br: br, chunk: i}})
			}
			b.copy(&l.chunk, spot{}, l.last())
			continue
		}
		if b.open.len() > 0 {
			b.seal()
		}
		b.push(*l, br.low(i))
	}
}

// seal closes the open chunk, whatever is in it.
func (b *builder) seal() { b.flush(b.open.len()) }

// flush closes the first n entries of the open chunk as a chunk of their own.
func (b *builder) flush(n int) {
	if n > 0 {
		s := b.open.size(n)
		b.push(newLink(chunk{base: b.open.cut(n)}, s, b.turn), nil)
	}
}

// push adds a chunk; low is its separator, or nil for a new chunk.
func (b *builder) push(l link, low []byte) {
	if low == nil {
		// Without a copy the branch keeps the page in memory, which is cheaper if it has little else.
		low = separator(b.floor, l.low())
		if len(low) > maxShared && len(low) < int(l.bytes-l.bytes/8) {
			low = bytes.Clone(low)
		}
		if l.patch == nil { // after a patched chunk, raiseFloor precedes any entry
			b.floor = l.base.key(l.base.len() - 1)
		}
	}
	b.links, b.lows = append(b.links, l), append(b.lows, low)
	if len(b.links) == branchMax {
		b.cut(branchGoal)
	}
}

// cut closes the first n open chunks as a branch of their own.
func (b *builder) cut(n int) {
	if n > 0 {
		b.grow(newBranch(b.links[:n], b.lows[:n]))
		b.links = b.links[:copy(b.links, b.links[n:])]
		b.lows = b.lows[:copy(b.lows, b.lows[n:])]
	}
}

func (b *builder) grow(br *branch) {
	start := b.extend(br)
	b.v.ends = append(b.v.ends, start+br.cost)
	b.v.add(br.size)
}

// extend appends branches, and returns the cost of the entries before them.
func (b *builder) extend(branches ...*branch) (start int) {
	if b.v.branches == nil {
		n := len(b.old.branches)
		b.v.branches = make([]*branch, 0, n+n/16+1)
		b.v.ends = make([]int, 0, cap(b.v.branches))
	}
	if n := len(b.v.ends); n > 0 {
		start = b.v.ends[n-1]
	}
	b.v.branches = append(b.v.branches, branches...)
	return start
}

// shareBranches takes the branches from..to-1 of the old version over, and looks into none: the new
// size is the old one, less the branches that are not shared, and with the new ones.
func (b *builder) shareBranches(from, to int) {
	b.lose(from)
	shift := b.extend(b.old.branches[from:to]...)
	if from > 0 {
		shift -= b.old.ends[from-1]
	}
	for _, end := range b.old.ends[from:to] {
		b.v.ends = append(b.v.ends, end+shift)
	}
	b.sized = to
}

// lose takes the size of old branches off, up to one that is shared.
func (b *builder) lose(to int) {
	for _, br := range b.old.branches[b.sized:to] {
		b.v.sub(br.size)
	}
}

func (b *builder) finish() Version {
	b.seal()
	b.cut(len(b.links))
	b.lose(len(b.old.branches))
	b.v.add(b.old.size)
	v := b.v
	v.shelf = b.old.shelf
	// What it keeps must not hold on to old versions, nor to much memory.
	clear(b.links[:cap(b.links)])
	clear(b.lows[:cap(b.lows)])
	clear(b.ops[:cap(b.ops)])
	b.v, b.old, b.floor = Version{}, Version{}, nil
	if cap(b.open.data) > scratchMax {
		b.open.data = nil
	}
	if cap(b.patches.data) > scratchMax {
		b.patches.data = nil
	}
	return v
}
