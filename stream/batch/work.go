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
	total := 0
	for _, c := range cols {
		if c.Type.Kind.Class() == value.ClassBytes && c.Len() > 0 {
			wide, total = append(wide, c), total+int(c.Offs[c.Len()]-c.Offs[0])
		}
	}
	if total < WorkBytes {
		return nil
	}
	// No row is wide if no group of neighbours is. Groups of half the limit on average mostly show
	// that.
	stride := max(1, WorkBytes/2*wide[0].Len()/total)
	if widest(wide, stride) < WorkBytes || stride > 1 && widest(wide, 1) < WorkBytes {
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

// widest returns an upper bound on the bytes in each group of stride rows.
func widest(cols []*value.Vec, stride int) (size int) {
	for _, c := range cols {
		offs := c.Offs[:c.Len()+1]
		longest, from := uint32(0), offs[0]
		for i := stride; i < len(offs); i += stride {
			longest, from = max(longest, offs[i]-from), offs[i]
		}
		size += int(max(longest, offs[len(offs)-1]-from))
	}
	return size
}
