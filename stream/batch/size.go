package batch

import "weir/stream/value"

// Bytes estimates the memory used by a column from the lengths of its slices.
func Bytes(c *value.Vec) int64 {
	const wide = 32 // size of a Decimal
	return int64(8*(len(c.Nulls)+len(c.Ints)+len(c.Floats)) + wide*len(c.Decs) + 4*len(c.Offs) +
		len(c.Bytes) + 16*len(c.Ivs) + c.WideBytes())
}

// Size estimates the memory used by the batch.
func (b *Batch) Size() int64 {
	n := int64(8 * len(b.Weights))
	for _, c := range b.Cols {
		n += Bytes(c)
	}
	return n
}
