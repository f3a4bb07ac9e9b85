package batch

import "weir/stream/value"

// WorkBytes is the number of bytes of variable-length data that cost as much work as one row.
const WorkBytes = 1 << 10

// Work returns the number of rows, plus one for each full KiB of texts, documents and arrays in a
// row, so that a few wide rows cost no less than many narrow ones. The total does not depend on how
// rows are split into batches.
func (b *Batch) Work() int64 {
	n := int64(b.Len)
	for _, extra := range Extra(b.Cols) {
		n += int64(extra)
	}
	return n
}

// Extra returns the work that each row costs beyond the first unit (see Batch.Work). It may return
// nil if that is zero for all rows.
func Extra(cols []*value.Vec) []int32 {
	var wide []*value.Vec
	longest := uint32(0) // an upper bound on the size of a row
	for _, c := range cols {
		if c.Type.Kind.Class() != value.ClassBytes || c.Len() == 0 {
			continue
		}
		bits, from := uint32(0), c.Offs[0]
		for _, to := range c.Offs[1 : c.Len()+1] {
			bits |= to - from // the OR of all lengths is an upper bound on their maximum
			from = to
		}
		wide, longest = append(wide, c), longest+min(bits, WorkBytes)
	}
	if longest < WorkBytes {
		return nil
	}
	out := make([]int32, wide[0].Len())
	for i := range out {
		size := 0
		for _, c := range wide {
			size += int(c.Offs[i+1] - c.Offs[i])
		}
		out[i] = int32(size / WorkBytes)
	}
	return out
}
