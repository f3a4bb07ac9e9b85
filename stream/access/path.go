package access

import (
	"bytes"
	"slices"

	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/row"
)

// Path is where the rows that an access needs are read: keys of the relation, or of an index of
// it; Lo <= key < Hi.
type Path struct {
	Relation uint32
	Index    *catalog.Index // nil: the relation itself
	Lo, Hi   []byte
	// Backward is set if the first rows that the answer needs are those with the greatest keys.
	Backward bool

	first   *first // the answer needs no more than the first rows: Read tells where they end
	ordered int    // columns of the path's order that are those of the answer's
	access  int    // the first access that reads the path
	shared  bool   // another access does too
}

// By is the path through an index of the scan's relation, or, with nil, by the relation's key. The
// filters narrow it as Of says, NULL by IS NULL too.
func (a *Access) By(x *catalog.Index) Path {
	if a.none {
		return Path{Relation: a.Scan.Relation, Lo: []byte{row.KeyTag}, Hi: []byte{row.KeyTag}}
	}
	p := Path{Relation: a.Scan.Relation, Index: x, Lo: a.Lo, Hi: a.Hi}
	points, from, to := a.through(x)
	if p.ordered, p.Backward = a.ordered(x, points); p.ordered > 0 {
		p.first = a.first
		if p.first.extreme && p.ordered == len(points)+1 && from == nil {
			from = index.FirstValue() // skip the NULLs
		}
	}
	if x != nil {
		p.Lo, p.Hi = index.Bounds(x, points, from, to)
	}
	return p
}

// through finds what the filters say about the first columns of an index, or of the key if x is
// nil.
func (a *Access) through(x *catalog.Index) (points [][]byte, from, to *index.Edge) {
	if x == nil {
		for _, k := range a.key {
			l := a.limitOf(a.found, k)
			if l.point == nil {
				return points, l.lo, l.hi
			}
			points = append(points, l.point)
		}
		return points, nil, nil
	}
	found := a.limitsFor(x)
	for k, c := range x.Columns {
		at := slices.Index(a.Scan.Columns, c.Column)
		if c.Expr != "" {
			at = len(a.Scan.Fields) + k
		}
		if at < 0 {
			return points, nil, nil
		}
		switch l := a.limitOf(found, at); {
		case l.point != nil:
			points = append(points, l.point)
		case l.null:
			points = append(points, index.Null())
		default:
			return points, l.lo, l.hi
		}
	}
	return points, nil, nil
}

// keyRange joins the limits of the key's columns. The parts of a key are prefix-free, so the
// keys whose first columns are fixed are exactly those with one prefix. Long bounds take in all
// stored keys that begin as they do: see row.StoredKey.
func (a *Access) keyRange() (lo, hi []byte) {
	points, from, to := a.through(nil)
	prefix := append([]byte{row.KeyTag}, bytes.Join(points, nil)...)
	lo, hi = prefix, index.After(prefix)
	if from != nil {
		lo = slices.Concat(prefix, from.Bytes())
	}
	if to != nil {
		hi = slices.Concat(prefix, to.Bytes())
	}
	if bytes.Compare(lo, hi) > 0 {
		hi = lo // the filters contradict each other: an empty range
	}
	return index.Widen(lo, hi, row.KeyPrefixBytes)
}

// Best picks the index of the scan's relation that its filters narrow most, nil for the relation
// itself: columns fixed by equality count first, then the bounds of the next column. Of equals one
// whose first rows are enough is best, then one whose last rows are, then the relation itself, then
// the first; so is a relation's key that is fixed as a whole.
func (a *Access) Best(indexes []*catalog.Index) (best *catalog.Index) {
	if len(indexes) == 0 || a.none || a.fixesKey() {
		return nil
	}
	most := a.rank(nil)
	for _, x := range indexes {
		if n := a.rank(x); n > most {
			best, most = x, n
		}
	}
	return best
}

func (a *Access) fixesKey() bool {
	points, _, _ := a.through(nil)
	return len(points) > 0 && len(points) == len(a.Scan.Key)
}

// rank says how good a path is.
func (a *Access) rank(x *catalog.Index) int {
	const perPoint, perBound, forward, backward = 12, 4, 2, 1
	points, from, to := a.through(x)
	n := perPoint * len(points)
	if from != nil {
		n += perBound
	}
	if to != nil {
		n += perBound
	}
	switch columns, reversed := a.ordered(x, points); {
	case reversed:
		n += backward
	case columns > 0:
		n += forward
	}
	return n
}

// Paths lists what a plan reads, each different path once, in the order of first use. pick says
// through which index an access, or one of its alternatives, goes; nil for the relation itself. It
// is not asked about one that needs what a path before gives: one with the same bounds through the
// same index, which does not end earlier.
func Paths(all []Access, pick func(a *Access) (*catalog.Index, error)) ([]Path, error) {
	var l pathList
	for i := range all {
		for a := range all[i].variants() {
			if p := l.serving(a); p != nil {
				p.shared = p.shared || p.access != i
				continue
			}
			x, err := pick(a)
			if err != nil {
				return nil, err
			}
			p := a.By(x)
			p.access = i
			l.add(p)
		}
	}
	return l.paths, nil
}

// pathList is a list of paths that can be searched by their bounds.
type pathList struct {
	paths   []Path
	at      map[pathID]int
	indexes map[uint32][]*catalog.Index // that the paths of a relation use, including nil
}

type pathID struct {
	relation uint32
	index    *catalog.Index
	lo, hi   string
	first    *first
	ordered  int
	backward bool
}

func (p *Path) id() pathID {
	return pathID{p.Relation, p.Index, string(p.Lo), string(p.Hi), p.first, p.ordered, p.Backward}
}

func (l *pathList) add(p Path) {
	if l.at == nil {
		l.at, l.indexes = map[pathID]int{}, map[uint32][]*catalog.Index{}
	}
	l.at[p.id()], l.paths = len(l.paths), append(l.paths, p)
	if !slices.Contains(l.indexes[p.Relation], p.Index) {
		l.indexes[p.Relation] = append(l.indexes[p.Relation], p.Index)
	}
}

// serving returns a path that has the rows of an access, or nil.
func (l *pathList) serving(a *Access) *Path {
	for _, x := range l.indexes[a.Scan.Relation] {
		p := a.By(x)
		for _, q := range [...]Path{p, p.Unlimited()} {
			if i, ok := l.at[q.id()]; ok {
				return &l.paths[i]
			}
		}
	}
	return nil
}

// Whole reports whether a path is a whole relation by its own key.
func (p Path) Whole() bool {
	return p.Index == nil && len(p.Lo) == 1 && bytes.Equal(p.Hi, []byte{row.KeyTag + 1})
}

// First reports whether the answer needs no more than the first rows of a path, in its direction.
func (p Path) First() bool { return p.first != nil }

// Unlimited returns the path with all rows of its range.
func (p Path) Unlimited() Path {
	p.first, p.ordered, p.Backward = nil, 0, false
	return p
}

// Until returns the bounds of the path up to an end that its Reader has found.
func (p Path) Until(end []byte) (lo, hi []byte) {
	if p.Backward {
		return end, p.Hi
	}
	return p.Lo, end
}

// Access returns the position of the access that reads a result of Paths. ok is false if several
// do.
func (p Path) Access() (i int, ok bool) { return p.access, !p.shared }

func (p Path) same(q Path) bool { return bytes.Equal(p.Lo, q.Lo) && bytes.Equal(p.Hi, q.Hi) }
