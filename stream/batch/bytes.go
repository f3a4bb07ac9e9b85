package batch

import "weir/stream/value"

// The sizes in this file are used for metering, so all validators must agree on them. They depend
// only on types and values, not on how a column happens to be stored. Batch.Size, in contrast,
// estimates actual memory use.

// FixedBytes returns the metered size of a row with the given types, excluding the contents of its
// texts, documents, arrays and wide numerics.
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

// MeteredBytes returns the metered size of all rows, or 0 for a nil batch.
func (b *Batch) MeteredBytes() (n int64) {
	if b == nil || b.Len == 0 {
		return 0
	}
	for _, c := range b.Cols {
		n += int64(b.Len)*fixedBytes(c.Type) + int64(c.WideBytes())
		if c.Type.Kind.Class() == value.ClassBytes {
			n += int64(c.Offs[b.Len] - c.Offs[0])
		}
	}
	return n
}

// GatheredBytes returns the metered size of the rows sel of the given columns. A row counts each
// time it is selected.
func GatheredBytes(cols []*value.Vec, sel []int32) (n int64) {
	for _, c := range cols {
		n += int64(len(sel)) * fixedBytes(c.Type)
		if c.Decs != nil && c.Type.Precision == 0 {
			for _, i := range sel {
				n += int64(c.Decs[i].WideBytes())
			}
		}
		if c.Type.Kind.Class() != value.ClassBytes {
			continue
		}
		for _, i := range sel {
			n += int64(c.Offs[i+1] - c.Offs[i])
		}
	}
	return n
}

// Elements returns the metered size of the documents, arrays and rows in the batch, which may be
// nil; see value.Elements.
func (b *Batch) Elements() (n int64) {
	if b == nil {
		return 0
	}
	for _, c := range b.Cols {
		if c != nil {
			n += c.Elements(b.Len)
		}
	}
	return n
}
