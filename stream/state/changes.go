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
	for touched := -1; ; {
		if old.skipShared(&now); now.at.branch != touched {
			touched = now.at.branch
			old.touchPatches(&now)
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
	end, n, m := a.base.len(), a.patch.len(), b.patch.len()
	for x, y := 0, 0; ; {
		var oldKey, old, newKey, now []byte // values with their marks
		oldAt, newAt := end, end
		if x < n {
			oldKey, old = a.patch.entry(x)
			oldAt = int(old[0])
		}
		if y < m {
			newKey, now = b.patch.entry(y)
			newAt = int(now[0])
		}
		if oldAt == end && newAt == end {
			return spot{end, x}, spot{end, y}
		}
		order := cmp.Compare(oldAt, newAt)
		if order == 0 {
			order = bytes.Compare(oldKey, newKey)
		}
		var was, is []byte
		switch {
		case order < 0:
			newKey, was, is = oldKey, written(old), a.overridden(old)
			x++
		case order > 0:
			was, is = a.overridden(now), written(now)
			y++
		default:
			was, is = written(old), written(now)
			x, y = x+1, y+1
		}
		if (was == nil) != (is == nil) || !bytes.Equal(was, is) {
			visit(newKey, is)
		}
	}
}

// written returns the value that a marked value of a patch gives its key, nil for none.
func written(marked []byte) []byte {
	if marked[1] == deletes {
		return nil
	}
	return marked[markBytes:]
}

// overridden returns the value in the base that a marked value of a patch hides, nil for none.
func (c *chunk) overridden(marked []byte) []byte {
	if marked[1] == inserts {
		return nil
	}
	return c.base.value(int(marked[0]))
}

// touchPatches reads the patches that differ between the rest of the branches at two cursors, so
// that their cache misses overlap; see lookahead. The result keeps the reads from being optimised
// away.
//
//go:noinline
func (c *Cursor) touchPatches(d *Cursor) (read byte) {
	if c.v.at(c.at) == nil || d.v.at(d.at) == nil {
		return 0
	}
	a, b := c.v.branches[c.at.branch].links[c.at.chunk:], d.v.branches[d.at.branch].links[d.at.chunk:]
	for i := range min(len(a), len(b)) {
		if x, y := &a[i], &b[i]; !x.patch.is(y.patch) {
			read ^= x.patch.touch(len(x.patch)) ^ y.patch.touch(len(y.patch)) ^ y.base.touch(1)
		}
	}
	return read
}

// skipShared moves both cursors over the branches and chunks that are one and the same, if they
// stand at the start of one. It compares pointers, and does not read the chunks that it passes.
func (c *Cursor) skipShared(d *Cursor) {
	i, j := c.at, d.at
	if c.pos != d.pos || !c.v.shares(i, &d.v, j) || c.pos != c.v.at(i).start() {
		return
	}
	for ok := true; ok; ok = c.v.shares(i, &d.v, j) {
		n := 0
		if i.chunk == 0 && j.chunk == 0 {
			n = sameBranches(c.v.branches[i.branch:], d.v.branches[j.branch:])
		}
		if n > 0 {
			i.branch, j.branch = i.branch+n, j.branch+n
		} else {
			i, j = c.v.next(i), d.v.next(j)
		}
	}
	c.enter(i)
	d.enter(j)
}

// shares reports whether the chunk at i is also the chunk of w at j.
func (v *Version) shares(i place, w *Version, j place) bool {
	a, b := v.at(i), w.at(j)
	return a != nil && b != nil && a.base.is(b.base) && a.patch.is(b.patch) &&
		(!a.evicted() || bytes.Equal(v.low(i), w.low(j)))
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
