package tree

// Shape selects the rules for the boundaries of leaves. It is part of the protocol, and can change
// from one batch to the next.
type Shape uint8

const (
	// ByCount limits only the number of entries in a leaf. A write copies its whole leaf, so a short
	// write next to long entries costs as much as up to 31 of them.
	ByCount Shape = iota
	// BySize also limits a leaf to LeafBytes. A longer entry has an oversized leaf of its own, which
	// only operations on its key read or copy.
	BySize
)

// Sizes of the entries of a leaf under BySize, as they are encoded.
const (
	// LeafBytes is the most that a leaf with several entries holds.
	LeafBytes = 8 << 10
	// minLeafBytes is the size from which a leaf may have fewer than MinFill entries.
	minLeafBytes = LeafBytes / 4
)

// OversizedFill takes the place of the entry count of an oversized leaf in its parent, so that the
// leaf can be recognised without being read.
const OversizedFill = 0x81

// fillOf returns what the parent of a leaf records about it.
func fillOf(leaf *Page) uint8 {
	if leaf.Len() == 1 && len(leaf.body) > LeafBytes {
		return OversizedFill
	}
	return uint8(leaf.Len())
}

// EntriesOf returns the number of entries in a leaf with the given fill.
func EntriesOf(fill int) int {
	if fill == OversizedFill {
		return 1
	}
	return fill
}

// Oversized reports whether the page is a leaf with a single entry of more than LeafBytes.
func (r *Ref) Oversized() bool { return r.n == OversizedFill }

// isolates reports whether a page is never joined with its neighbours. Under ByCount, an oversized
// leaf exists only within a batch, as the last child that is left of its parent.
func (s Shape) isolates(r *Ref) bool { return s == BySize && r.Oversized() }

// underfull reports whether a leaf of n entries and the given size must be joined to a neighbour.
func (s Shape) underfull(n, size int) bool {
	return n < MinFill && (s == ByCount || size < minLeafBytes)
}

// overfull reports whether such a leaf must be split.
func (s Shape) overfull(n, size int) bool {
	return n > Fanout || s == BySize && n > 1 && size > LeafBytes
}

// underfullRun is underfull for a run of any level.
func (s Shape) underfullRun(r run) bool {
	return r.len() < MinFill && s.underfull(r.len(), sizeOf(r.rows))
}

// underfullPage is underfull for a page of any level.
func (s Shape) underfullPage(p *Page) bool {
	if p.level > 0 {
		return p.Len() < MinFill
	}
	return s.underfull(p.Len(), len(p.body))
}

// sizeOf returns the size of the encoded rows.
func sizeOf(rows []row) (size int) {
	for i := range rows {
		size += fieldLen(rows[i].key) + fieldLen(rows[i].value)
	}
	return size
}

// MinEntries returns the least number of entries that a page has under any shape.
func MinEntries(level int, root bool) int {
	switch {
	case root:
		return 2 // the sentinels, or two children
	case level == 0:
		return 1
	}
	return MinFill
}
