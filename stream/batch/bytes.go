package batch

import "weir/stream/value"

// The sizes in this file are agreed: they follow from types and values, not from how a column
// happens to be stored. Size, in contrast, estimates memory.

// FixedBytes is the size of a row of some types, without the contents of its texts, documents and
// arrays.
func FixedBytes(types []value.Type) (n int64) {
	for _, t := range types {
		n += fixedBytes(t)
	}
	return n
}

func fixedBytes(t value.Type) int64 {
	switch t.Kind.Class() {
	case value.ClassDecimal:
		return 32
	case value.ClassInterval:
		return 16
	}
	return 8
}

// MeteredBytes is the size of all rows. A nil batch has none.
func (b *Batch) MeteredBytes() (n int64) {
	if b == nil || b.Len == 0 {
		return 0
	}
	for _, c := range b.Cols {
		n += int64(b.Len) * fixedBytes(c.Type)
		if c.Type.Kind.Class() == value.ClassBytes {
			n += int64(c.Offs[b.Len] - c.Offs[0])
		}
	}
	return n
}

// GatheredBytes is the size of the selected rows of some columns; a row may be selected many times.
func GatheredBytes(cols []*value.Vec, sel []int32) (n int64) {
	for _, c := range cols {
		n += int64(len(sel)) * fixedBytes(c.Type)
		if c.Type.Kind.Class() != value.ClassBytes {
			continue
		}
		for _, i := range sel {
			n += int64(c.Offs[i+1] - c.Offs[i])
		}
	}
	return n
}
