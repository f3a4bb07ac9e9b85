package state

import "bytes"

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
		was, wasValue := old.Entry()
		is, isValue := now.Entry()
		switch c := compareEnds(was, is); {
		case was == nil && is == nil:
			return
		case c < 0:
			visit(was, nil)
			old.Next()
		case c > 0:
			visit(is, isValue)
			now.Next()
		default:
			if bytes.Equal(wasValue, isValue) {
				old.skipEqual(&now) // one equal entry is seldom alone
				continue
			}
			visit(is, isValue)
			old.Next()
			now.Next()
		}
	}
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

// compareEnds compares keys; nil, the end, is above every key.
func compareEnds(a, b []byte) int {
	switch {
	case a == nil && b == nil:
		return 0
	case a == nil:
		return 1
	case b == nil:
		return -1
	}
	return bytes.Compare(a, b)
}

// skipEqual moves both cursors over the entries of their chunks that are equal, many at a time;
// those that they stand at are.
func (c *Cursor) skipEqual(d *Cursor) {
	a, b := c.v.at(c.at), d.v.at(d.at)
	i, j := c.pos, d.pos
	n := min(a.straight(i), b.straight(j))
	if n == 0 { // of a patch
		c.move(a, a.next(i))
		d.move(b, b.next(j))
		return
	}
	if i.base == j.base && a.base.is(b.base) {
		i.base, j.base = i.base+n, j.base+n
	} else {
		for step := n; step > 0; step /= 2 {
			for ; step <= n && a.base.equal(i.base, b.base, j.base, step); n -= step {
				i.base, j.base = i.base+step, j.base+step
			}
		}
	}
	c.move(a, a.settle(i))
	d.move(b, b.settle(j))
}
