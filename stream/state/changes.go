package state

import (
	"bytes"
	"cmp"
)

// Changes visits the net difference that turns the version before into v, in ascending key
// order: a nil value means that the key is gone, and an entry that is equal in both is left out.
// The slices are of pages, which never change: they may be kept.
//
// A branch or chunk that both share is skipped unread. Where one begins, both walks stand at its
// start at once, as whatever lies before it has smaller keys on either side. So the cost is that
// of the rewritten chunks and one comparison of pointers for each other.
func (v Version) Changes(before Version, visit func(key, value []byte)) {
	old, now := before.Cursor(), v.Cursor()
	for {
		for old.skipShared(&now) {
		}
		if key, value := now.nextBefore(&old); key != nil {
			visit(key, value)
			continue
		}
		if key, _ := old.nextBefore(&now); key != nil {
			visit(key, nil)
			continue
		}
		a, b := old.resident(), now.resident()
		switch {
		case a == nil && b == nil:
			return
		case a == nil:
			b.each(now.pos, func(key, value []byte) bool { visit(key, value); return true })
			now.move(b, b.last())
		case b == nil:
			a.each(old.pos, func(key, _ []byte) bool { visit(key, nil); return true })
			old.move(a, a.last())
		default:
			i, j := old.pos, now.pos
			if a.base.is(b.base) && i == a.start() && j == b.start() {
				i, j = diffPatches(&a.chunk, &b.chunk, visit)
			}
			i, j = diffChunks(&a.chunk, &b.chunk, i, j, visit)
			old.move(a, i)
			now.move(b, j)
		}
	}
}

// nextBefore returns the entry at c and moves on, if d stands at an oversized chunk with a greater
// key. That chunk then need not be read to compare them.
func (c *Cursor) nextBefore(d *Cursor) (key, value []byte) {
	if l := d.v.at(d.at); l == nil || !l.oversized() || c.v.at(c.at) == nil {
		return nil, nil
	}
	limit := d.v.low(d.at)
	if bytes.Compare(c.v.low(c.at), limit) >= 0 {
		return nil, nil
	}
	if key, value = c.Entry(); bytes.Compare(key, limit) >= 0 {
		return nil, nil
	}
	c.Next()
	return key, value
}

// diffChunks visits the difference from spot i of a and spot j of b until either chunk ends, and
// returns the spots that it has reached.
func diffChunks(a, b *chunk, i, j spot, visit func(key, value []byte)) (_, _ spot) {
	var was, wasValue, is, isValue []byte
	for order := 0; !a.end(i) && !b.end(j); {
		if order <= 0 {
			was, wasValue = a.entry(i)
		}
		if order >= 0 {
			is, isValue = b.entry(j)
		}
		switch order = bytes.Compare(was, is); {
		case order < 0:
			visit(was, nil)
			i = a.next(i)
		case order > 0:
			visit(is, isValue)
			j = b.next(j)
		case bytes.Equal(wasValue, isValue):
			i, j = skipEqual(a, b, i, j) // one equal entry is seldom alone
		default:
			visit(is, isValue)
			i, j = a.next(i), b.next(j)
		}
	}
	return i, j
}

// diffPatches visits the difference of two chunks with the same base by merging their patches. It
// stops at the end of the base and returns the spots there, because the other version may have any
// later key in its next chunk.
func diffPatches(a, b *chunk, visit func(key, value []byte)) (i, j spot) {
	end := a.base.len()
	for {
		x, y := a.patchEntry(i.patch), b.patchEntry(j.patch)
		if x.base == end && y.base == end {
			return x.spot, y.spot
		}
		order := cmp.Compare(x.base, y.base)
		if order == 0 {
			order = bytes.Compare(a.patch.key(i.patch), b.patch.key(j.patch))
		}
		var key []byte
		if order <= 0 {
			key = a.patch.key(i.patch)
			i.patch++
		} else {
			x = found{spot: y.spot, inBase: y.inBase}
		}
		if order >= 0 {
			key = b.patch.key(j.patch)
			j.patch++
		} else {
			y = found{spot: x.spot, inBase: x.inBase}
		}
		if was, is := a.value(x), b.value(y); (was == nil) != (is == nil) || !bytes.Equal(was, is) {
			visit(key, is)
		}
	}
}

// patchEntry locates entry i of the patch, or the end of the chunk if there is none.
func (c *chunk) patchEntry(i int) found {
	if i == c.patch.len() {
		return found{spot: c.last()}
	}
	at, what := c.marked(i)
	return found{spot: spot{at, i}, inBase: what != inserts, inPatch: true}
}

// skipShared moves both cursors over the branch or chunk at whose start they stand, if it is one
// and the same.
func (c *Cursor) skipShared(d *Cursor) bool {
	a, b := c.v.at(c.at), d.v.at(d.at)
	if a == nil || b == nil || !a.base.is(b.base) || !a.patch.is(b.patch) ||
		c.pos != d.pos || c.pos != a.start() ||
		a.evicted() && !bytes.Equal(c.v.low(c.at), d.v.low(d.at)) {
		return false
	}
	if c.at.chunk == 0 && d.at.chunk == 0 {
		if n := sameBranches(c.v.branches[c.at.branch:], d.v.branches[d.at.branch:]); n > 0 {
			c.enter(place{branch: c.at.branch + n})
			d.enter(place{branch: d.at.branch + n})
			return true
		}
	}
	c.enter(c.v.next(c.at))
	d.enter(d.v.next(d.at))
	return true
}

// skipEqual moves over the equal entries at i and j, and over as many that follow as it can compare
// in bulk. The steps double until one fails, and then halve.
func skipEqual(a, b *chunk, i, j spot) (_, _ spot) {
	n := min(a.straight(i), b.straight(j))
	if n == 0 { // of a patch
		return a.next(i), b.next(j)
	}
	done := 1
	if a.base.is(b.base) {
		done = n
	}
	for step, growing := 1, true; step > 0 && done < n; {
		if step = min(step, n-done); a.base.equal(i.base+done, b.base, j.base+done, step) {
			done += step
		} else {
			growing = false
		}
		if growing {
			step *= 2
		} else {
			step /= 2
		}
	}
	i.base, j.base = i.base+done, j.base+done
	return a.settle(i), b.settle(j)
}
