package vectorized

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// ordering is the total order of a result: by the sort keys, then by the visible columns, and then
// by the row encoding.
type ordering struct {
	keys  []plan.SortKey // the sort keys, followed by the visible columns
	peers int            // the number of sort keys
}

func orderingOf(s *plan.Sort) ordering {
	o := ordering{slices.Clone(s.Keys), len(s.Keys)}
	for _, col := range plan.Visible(s.Schema()) {
		o.keys = append(o.keys, plan.SortKey{Col: col})
	}
	return o
}

// compareAt is Vec.CompareAt for values that are not NULL, with more fast paths.
func compareAt(v *value.Vec, i int, w *value.Vec, j int) int {
	switch {
	case v.Ints != nil:
		return cmp.Compare(v.Ints[i], w.Ints[j])
	case v.Decs != nil:
		return v.Decs[i].Cmp(w.Decs[j])
	case v.Floats != nil:
		return value.CompareFloat(v.Floats[i], w.Floats[j])
	}
	return v.CompareAt(i, w, j)
}

// compareKey compares two values under a sort key.
func compareKey(k plan.SortKey, v *value.Vec, i int, w *value.Vec, j int) int {
	switch a, b := v.IsNull(i), w.IsNull(j); {
	case a && b:
		return 0
	case a != b && a == k.NullsFirst:
		return -1
	case a != b:
		return 1
	case k.Desc:
		return compareAt(w, j, v, i)
	}
	return compareAt(v, i, w, j)
}

func compareKeys(keys []plan.SortKey, a []*value.Vec, i int, b []*value.Vec, j int) int {
	for _, k := range keys {
		if d := compareKey(k, a[k.Col], i, b[k.Col], j); d != 0 {
			return d
		}
	}
	return 0
}

// compare orders row i of a against row j of b.
func (o ordering) compare(a []*value.Vec, i int, b []*value.Vec, j int) int {
	if d := compareKeys(o.keys, a, i, b, j); d != 0 {
		return d
	}
	for c, v := range a {
		if !v.Identical(i, b[c], j) {
			return bytes.Compare(row.AppendRow(nil, a, i), row.AppendRow(nil, b, j))
		}
	}
	return 0
}

// tied reports whether two rows are equal in the sort keys.
func (o ordering) tied(a []*value.Vec, i int, b []*value.Vec, j int) bool {
	return compareKeys(o.keys[:o.peers], a, i, b, j) == 0
}

// abbreviate returns a word that never decreases along the order of a key. It decides most
// comparisons without a look at the columns.
func abbreviate(k plan.SortKey, v *value.Vec, i int) (word uint64) {
	switch {
	case v.IsNull(i) && k.NullsFirst:
		return 0
	case v.IsNull(i):
		return math.MaxUint64
	case v.Ints != nil:
		word = uint64(v.Ints[i]) ^ 1<<63
	case v.Floats != nil:
		switch f := v.Floats[i]; {
		case f != f:
			word = math.MaxUint64
		case f < 0:
			word = ^math.Float64bits(f)
		default: // including -0
			word = math.Float64bits(f) | 1<<63
		}
	case v.Decs != nil && v.Type.Precision > 0: // one scale; NaN has a large coefficient
		c := v.Decs[i].Coef
		if word = c.Lo ^ 1<<63; c.Hi != int64(c.Lo)>>63 {
			word = ^uint64(c.Hi >> 63)
		}
	case v.Offs != nil && verbatim(v.Type):
		var head [8]byte
		copy(head[:], v.Text(i))
		word = binary.BigEndian.Uint64(head[:])
	}
	if k.Desc {
		return ^word
	}
	return word
}

// sortEntry is a row with its abbreviated first key.
type sortEntry struct {
	word uint64
	row  int32
}

// sortEntryBytes is the memory that sorting takes for each row.
const sortEntryBytes = 20

// sorted returns the indexes of n rows in order.
func (x *execution) sorted(o ordering, cols []*value.Vec, n int) []int32 {
	entries := make([]sortEntry, n)
	for i := range entries {
		if entries[i].row = int32(i); len(o.keys) > 0 {
			entries[i].word = abbreviate(o.keys[0], cols[o.keys[0].Col], i)
		}
	}
	compared := 0
	slices.SortFunc(entries, func(a, b sortEntry) int {
		if compared++; compared%(1<<14) == 0 {
			x.check()
		}
		if a.word != b.word {
			return cmp.Compare(a.word, b.word)
		}
		return o.compare(cols, int(a.row), cols, int(b.row))
	})
	rows := make([]int32, n)
	for i, e := range entries {
		rows[i] = e.row
	}
	return rows
}
