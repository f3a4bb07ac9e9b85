package value

import (
	"math"
	"slices"

	"weir/internal/invariant"
)

// AppendAt appends the values at sel of src, a column of the same kind, in that order.
func (v *Vec) AppendAt(src *Vec, sel []int32) {
	switch v.Type.Kind.Class() {
	case ClassInt:
		v.Ints = appendAt(v.Ints, src.Ints, sel)
	case ClassDecimal:
		v.Decs = appendAt(v.Decs, src.Decs, sel)
	case ClassFloat:
		v.Floats = appendAt(v.Floats, src.Floats, sel)
	case ClassBytes:
		v.appendBytesAt(src, sel)
	case ClassInterval:
		v.Ivs = appendAt(v.Ivs, src.Ivs, sel)
	}
	for i := 0; src.Nulls != nil && i < len(sel); i++ {
		if src.Nulls.Get(int(sel[i])) {
			v.Nulls.Set(v.n + i)
		}
	}
	v.n += len(sel)
}

// extend lengthens s by n elements. It doubles the capacity, which append does only for short
// slices.
func extend[T any](s []T, n int) []T {
	if len(s)+n > cap(s) {
		s = slices.Grow(s, max(n, len(s)))
	}
	return s[:len(s)+n]
}

func appendAt[T any](dst, src []T, sel []int32) []T {
	dst = extend(dst, len(sel))
	tail := dst[len(dst)-len(sel):]
	for i, s := range sel {
		tail[i] = src[s]
	}
	return dst
}

func (v *Vec) appendBytesAt(src *Vec, sel []int32) {
	v.Offs = extend(v.Offs, len(sel))
	ends, at := v.Offs[len(v.Offs)-len(sel):], len(v.Bytes)
	total := uint64(at)
	for i, s := range sel {
		total += uint64(src.Offs[s+1] - src.Offs[s])
		ends[i] = uint32(total)
	}
	if total > math.MaxUint32 { // not Check, which would allocate its argument
		invariant.Fail("column of %d bytes", total)
	}
	v.Bytes = extend(v.Bytes, int(total)-at)
	for _, s := range sel {
		at += copy(v.Bytes[at:], src.Bytes[src.Offs[s]:src.Offs[s+1]])
	}
}
