package state

import "bytes"

// Cursor seeks forward through one version: each key it seeks is at or above the one before, so
// a sorted batch of probes walks the version once.
type Cursor struct {
	v    Version
	at   place
	pos  spot  // settled
	paid *link // a chunk in which seeks cost nothing more
}

// Cursor returns a cursor before the first entry.
func (v Version) Cursor() Cursor {
	c := Cursor{v: v}
	c.enter(place{})
	return c
}

// enter moves to the first entry of a chunk, of which there is one. A chunk that is away stays so:
// it comes back without a patch, so that its first spot is known.
func (c *Cursor) enter(at place) {
	c.at, c.pos = at, spot{}
	if l := c.v.at(at); l != nil {
		c.pos = l.start()
	}
}

// Seek moves to the first entry whose key is not below key; keys must not descend.
func (c *Cursor) Seek(key []byte) {
	if c.v.at(c.at) == nil {
		return
	}
	if next := c.v.find(key, c.at); next != c.at {
		c.at, c.pos = next, spot{}
	}
	l := c.v.use(c.at)
	to := l.settle(l.seek(key, c.pos).spot)
	if !c.v.free() && l != c.paid && c.v.reach(c.at, l.costBefore(to)) {
		c.paid = l
	}
	c.move(l, to)
}

// move goes to a spot of the chunk l, at which the cursor is, or from its end to the next.
func (c *Cursor) move(l *link, to spot) {
	if c.pos = to; l.end(to) {
		c.enter(c.v.next(c.at))
	}
}

// resident returns the chunk at the cursor, reloaded if it was evicted, or nil at the end.
func (c *Cursor) resident() *link {
	l := c.v.at(c.at)
	if l != nil && l.evicted() {
		c.v.readAhead(c.at)
	}
	return l
}

// Entry returns the entry at the cursor, or nil slices at the end.
func (c *Cursor) Entry() (key, value []byte) {
	if l := c.resident(); l != nil {
		return l.entry(c.pos)
	}
	return nil, nil
}

// Next moves one entry on.
func (c *Cursor) Next() {
	if l := c.resident(); l != nil {
		c.move(l, l.next(c.pos))
	}
}

// Under returns the entry at the cursor if its key starts with prefix.
func (c *Cursor) Under(prefix []byte) (key, value []byte, ok bool) {
	key, value = c.Entry()
	return key, value, key != nil && bytes.HasPrefix(key, prefix)
}

// LastUnder moves to the last entry whose key starts with prefix and returns its key, or nil.
func (c *Cursor) LastUnder(prefix []byte) []byte {
	end := successor(prefix)
	if end == nil {
		c.SeekEnd()
	} else {
		c.Seek(end)
	}
	if k, _ := c.Previous(); bytes.HasPrefix(k, prefix) {
		return k
	}
	return nil
}

// Previous returns the entry before the cursor, which stays where it is, or nil slices at the
// start.
func (c *Cursor) Previous() (key, value []byte) {
	to := *c
	if !to.Back() {
		return nil, nil
	}
	return to.Entry()
}

// Successor returns the least key above every key that starts with prefix, nil if there is none.
func Successor(prefix []byte) []byte { return successor(prefix) }

// successor returns the least key above every key that starts with prefix, nil if there is none.
func successor(prefix []byte) []byte {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] != 0xFF {
			out := bytes.Clone(prefix[:i+1])
			out[i]++
			return out
		}
	}
	return nil
}
