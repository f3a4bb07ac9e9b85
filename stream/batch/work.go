package batch

import "weir/stream/value"

// WorkBytes is how many bytes of a row's texts count as a row of work.
const WorkBytes = 1 << 10

// Work counts the rows, and one more for each full KiB of texts, documents and arrays that a row
// has: so a few wide rows are no less work than many narrow ones. It does not depend on how the
// rows were parted into batches.
func (b *Batch) Work() int64 {
	n := int64(b.Len)
	for _, extra := range Extra(b.Cols) {
		n += int64(extra)
	}
	return n
}

// Extra is how much more than one each row counts, see Work; nil if no row does.
func Extra(cols []*value.Vec) []int32 {
	var wide []*value.Vec
	longest := uint32(0) // no row is longer
	for _, c := range cols {
		if c.Type.Kind.Class() != value.ClassBytes || c.Len() == 0 {
			continue
		}
		bits, from := uint32(0), c.Offs[0]
		for _, to := range c.Offs[1 : c.Len()+1] {
			bits |= to - from // the greatest length is no greater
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
