package state

// Back moves one entry back and reports whether there is one; before the first entry it stays.
// A later Seek goes forward from there.
func (c *Cursor) Back() bool {
	if l := c.v.at(c.at); l != nil {
		if before, ok := l.back(c.pos); ok {
			c.pos = before
			return true
		}
	}
	at, ok := c.v.previous(c.at)
	if ok {
		l := c.v.open(at)
		c.at = at
		c.pos, _ = l.back(l.last()) // a chunk has an entry
	}
	return ok
}

// SeekEnd moves behind the last entry.
func (c *Cursor) SeekEnd() { c.at, c.pos = place{branch: len(c.v.branches)}, spot{} }
