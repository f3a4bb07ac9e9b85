package index

import (
	"bytes"

	"weir/stream/catalog"
	"weir/stream/row"
)

// Edge is a place between values of a column: before all that begin with Part, or past them. Part
// is the ascending key part of a value, or the beginning of one.
type Edge struct {
	Part []byte
	Past bool
}

// Bytes is the first part that lies above the edge.
func (e Edge) Bytes() []byte {
	if e.Past {
		return After(e.Part)
	}
	return e.Part
}

// turn is the same edge in a column's order.
func (e Edge) turn(c catalog.IndexColumn) Edge {
	if !c.Desc {
		return e
	}
	return Edge{Part(e.Part, c), !e.Past}
}

// values is what the part of every value begins with.
const values = 0x20

// FirstValue returns the edge before all values other than NULL.
func FirstValue() *Edge { return &Edge{Part: []byte{values}} }

// Bounds returns the keys lo <= key < hi of all entries of x whose first columns have the parts of
// points, NULL's too, and whose next one lies between the edges from and to, nil for none. With an
// edge NULL lies outside. There may be more entries between them, never less.
func Bounds(x *catalog.Index, points [][]byte, from, to *Edge) (lo, hi []byte) {
	prefix := []byte{row.KeyTag}
	for i, p := range points {
		prefix = append(prefix, Part(p, x.Columns[i])...)
	}
	lo, hi = prefix, After(prefix)
	if from != nil || to != nil {
		c := x.Columns[len(points)]
		if from == nil {
			from = FirstValue()
		}
		if to == nil {
			to = &Edge{Part: []byte{values}, Past: true}
		}
		if c.Desc {
			from, to = to, from
		}
		lo = append(bytes.Clone(prefix), from.turn(c).Bytes()...)
		hi = append(bytes.Clone(prefix), to.turn(c).Bytes()...)
	}
	if bytes.Compare(lo, hi) > 0 {
		hi = lo // the edges contradict each other: nothing
	}
	return Widen(lo, hi, 1+MaxColumnBytes)
}

// Widen turns the bounds of a range of keys into bounds for keys of which only the first n bytes
// are in order.
func Widen(lo, hi []byte, n int) (wideLo, wideHi []byte) {
	if len(hi) > n {
		hi = After(hi[:n])
	}
	return lo[:min(len(lo), n)], hi
}

// After is the smallest byte string above every one that begins with b, which has a byte other
// than FF.
func After(b []byte) []byte {
	end := len(b)
	for b[end-1] == 0xFF {
		end--
	}
	out := bytes.Clone(b[:end])
	out[end-1]++
	return out
}
