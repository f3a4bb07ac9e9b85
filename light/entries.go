package light

import (
	"bytes"
	"slices"

	"weir/internal/invariant"
	"weir/ledger/proof"
)

// sortedEntries holds all the proven entries of a unit within some key range, sorted by key.
type sortedEntries []proof.Entry

func (s sortedEntries) find(key []byte) (int, bool) {
	return slices.BinarySearchFunc(s, key, func(e proof.Entry, key []byte) int {
		return bytes.Compare(e.Key, key)
	})
}

// Probe implements auth.Reader.
func (s sortedEntries) Probe(key []byte) ([]byte, bool, error) {
	if i, ok := s.find(key); ok {
		return s[i].Value, true, nil
	}
	return nil, false, nil
}

// between returns the entries from lo to below hi.
func (s sortedEntries) between(lo, hi []byte) sortedEntries {
	from, _ := s.find(lo)
	to, _ := s.find(hi)
	return s[from:to]
}

// Keys implements auth.Lister.
func (s sortedEntries) Keys(prefix []byte) (out [][]byte) {
	i, _ := s.find(prefix)
	for ; i < len(s) && bytes.HasPrefix(s[i].Key, prefix); i++ {
		out = append(out, s[i].Key)
	}
	return out
}

// Scan implements state.Reader.
func (s sortedEntries) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	i, _ := s.find(lo)
	for ; i < len(s) && (hi == nil || bytes.Compare(s[i].Key, hi) < 0); i++ {
		if !visit(s[i].Key, s[i].Value) {
			return
		}
	}
}

// descend visits the entries in descending order, until visit returns false.
func (s sortedEntries) descend(visit func(key, value []byte) bool) {
	for i := len(s) - 1; i >= 0 && visit(s[i].Key, s[i].Value); {
		i--
	}
}

// apply returns the entries with changes applied, and their approximate size in bytes given the
// previous size. It copies keys and values, so that one row does not keep an entire proof in
// memory.
func (s sortedEntries) apply(changes []proof.Change, size int64) (sortedEntries, int64) {
	out := make(sortedEntries, 0, len(s)+len(changes))
	for _, c := range changes {
		at, found := s.find(c.Key)
		out, s = append(out, s[:at]...), s[at:]
		if found {
			size -= entrySize(s[0])
			s = s[1:]
		}
		if c.New != nil {
			e := proof.Entry{Key: bytes.Clone(c.Key), Value: bytes.Clone(c.New)}
			out, size = append(out, e), size+entrySize(e)
		}
	}
	return append(out, s...), size
}

// entrySize returns the approximate memory use of an entry in bytes.
func entrySize(e proof.Entry) int64 { return int64(len(e.Key) + len(e.Value) + 48) }

// rangeSet holds the disjoint, complete key ranges of one unit that a statement has fetched.
// Nothing is known about the keys between them.
type rangeSet []keyRange

type keyRange struct {
	lo, hi []byte
	rows   sortedEntries
	owned  bool // rows shares no memory with the cache, so it can grow in place
}

// add returns the set extended by a range, merged with any ranges that it touches. It reuses the
// memory of c. rows may lack entries beyond the point at which the reader of the range stops.
func (c rangeSet) add(lo, hi []byte, rows sortedEntries) rangeSet {
	merged := keyRange{lo: lo, hi: hi, rows: rows}
	first := c.reaching(lo)
	end := first
	for ; end < len(c) && bytes.Compare(c[end].lo, hi) <= 0; end++ {
		merged = mergeRanges(c[end], merged)
	}
	return slices.Replace(c, first, end, merged)
}

// reaching returns the index of the first range whose upper bound is at least key.
func (c rangeSet) reaching(key []byte) int {
	i, _ := slices.BinarySearchFunc(c, key, func(r keyRange, key []byte) int {
		return bytes.Compare(r.hi, key)
	})
	return i
}

// mergeRanges merges two ranges that overlap or are adjacent. They agree on their common entries.
func mergeRanges(a, b keyRange) keyRange {
	if bytes.Compare(a.lo, b.lo) > 0 {
		a, b = b, a
	}
	if !a.owned {
		a.rows, a.owned = slices.Clone(a.rows), true
	}
	if a.rows = append(a.rows, b.rows...); bytes.Compare(b.lo, a.hi) < 0 {
		slices.SortFunc(a.rows, func(x, y proof.Entry) int { return bytes.Compare(x.Key, y.Key) })
		a.rows = slices.CompactFunc(a.rows, func(x, y proof.Entry) bool {
			return bytes.Equal(x.Key, y.Key)
		})
	}
	a.hi = slices.MaxFunc([][]byte{a.hi, b.hi}, bytes.Compare)
	return a
}

// index returns the index of the range that contains lo <= key < hi, or -1.
func (c rangeSet) index(lo, hi []byte) int {
	if i := c.reaching(hi); hi != nil && i < len(c) && bytes.Compare(c[i].lo, lo) <= 0 {
		return i
	}
	return -1
}

func (c rangeSet) has(lo, hi []byte) bool { return c.index(lo, hi) >= 0 }

// Scan implements state.Reader. It panics on a range that was not fetched, which is a bug: the
// caller would mistake partial rows for complete ones.
func (c rangeSet) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	i := c.index(lo, hi)
	invariant.Check(i >= 0, "light: the keys from %x to %x were not fetched", lo, hi)
	c[i].rows.Scan(lo, hi, visit)
}

// ProbeSorted implements state.Reader.
func (c rangeSet) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i, key := range keys {
		var found []byte
		c.Scan(key, append(bytes.Clone(key), 0), func(_, value []byte) bool {
			found = value
			return false
		})
		visit(i, found)
	}
}
