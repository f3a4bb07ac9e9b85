package tree

// DiffFrom is like Diff, but only for keys >= lo.
func DiffFrom(a, b *Tree, lo []byte, visit func(key, a, b []byte) bool) {
	x, y := newCursor(a), newCursor(b)
	x.seek(lo)
	y.seek(lo)
	diff(x, y, visit)
}

// seek positions a new cursor at the first key >= lo.
func (c *cursor) seek(lo []byte) {
	for p := c.ref(); p != nil; p = c.ref() {
		page := p.Page()
		c.skip()
		if page.level == 0 {
			if at := page.ceil(0, lo); at < page.Len() {
				c.leaf, c.at = page, at
			}
			return
		}
		c.refs = append(c.refs, page.kids[max(page.floor(0, lo), 0):])
	}
}
