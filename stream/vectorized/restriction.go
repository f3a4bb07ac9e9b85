package vectorized

import (
	"math"
	"math/bits"

	"weir/stream/access"
	"weir/stream/operator"
	"weir/stream/value"
)

// restriction is a condition on one column. A later operator discards the rows that violate it, and
// those in which the column is NULL, so an earlier one may discard them too.
type restriction struct {
	column  int
	bounded bool // the column holds integers, which must be in the interval
	access.Interval
	set    *intSet    // if not nil, it must contain the value
	values *value.Vec // if not nil, the value must be among these, which may repeat
}

// remap returns the restrictions on the columns that to maps to a column of an input, renumbered.
func remap(only []restriction, to func(column int) (int, bool)) (out []restriction) {
	for _, r := range only {
		if column, ok := to(r.column); ok {
			r.column = column
			out = append(out, r)
		}
	}
	return out
}

// intSet is a bitmap of integers. If their range is too wide for one bit each, it is a Bloom filter
// with one hash function, and has false positives.
type intSet struct {
	words  []uint64
	base   int64
	hashed bool
}

// setBitsPerKey is the size of an intSet that hashes. An exact one may be eight times as large.
const setBitsPerKey = 16

// maxLookups is the largest build side whose keys are considered for lookups.
const maxLookups = 1 << 14

// restrictionOf returns the restriction that a column of a join's build side places on the column
// that it is joined to, and the memory that it takes.
func (x *execution) restrictionOf(build *spool, key int) (r restriction, bytes int64) {
	if build.rows <= maxLookups && build.bytes <= chunkBytes {
		r.values = value.NewVec(build.types[key], int(build.rows))
		for i := range build.blocks {
			r.values.AppendVec(build.block(i).Cols[key])
		}
		bytes = sizeOf(r.values)
	}
	if build.types[key].Kind.Class() != value.ClassInt {
		return r, bytes
	}
	r.bounded, r.Interval = true, access.Interval{From: math.MaxInt64, To: math.MinInt64}
	for i := range build.blocks {
		for _, k := range build.block(i).Cols[key].Ints {
			r.From, r.To = min(r.From, k), max(r.To, k)
		}
	}
	budget, width := uint64(x.available(0)), uint64(r.To-r.From) // an eighth of it, in bits
	switch size := uint64(1) << bits.Len64(uint64(setBitsPerKey*build.rows)); {
	case width < min(max(8*size, 1<<20), budget) && (build.rows > fewLookups || width < 1<<12):
		r.set = &intSet{words: make([]uint64, width/64+1), base: r.From}
	case size <= budget:
		r.set = &intSet{words: make([]uint64, max(size/64, 1)), hashed: true}
	default:
		return r, bytes
	}
	for i := range build.blocks {
		x.check()
		r.set.add(build.block(i).Cols[key].Ints)
	}
	return r, bytes + 8*int64(len(r.set.words))
}

func (s *intSet) add(ints []int64) {
	for _, x := range ints {
		bit := uint64(x - s.base)
		if s.hashed {
			bit = mix(bit) & uint64(64*len(s.words)-1)
		}
		s.words[bit/64] |= 1 << (bit % 64)
	}
}

// keep removes from sel the rows whose value, which is in ints, the set does not contain.
func (s *intSet) keep(ints []int64, sel []int32) []int32 {
	words, base, size, n := s.words, s.base, uint64(64*len(s.words)), 0
	ints = ints[:len(sel)]
	if s.hashed {
		for i, x := range ints {
			bit := mix(uint64(x)) & (size - 1)
			sel[n], n = sel[i], n+int(words[bit/64]>>(bit%64)&1)
		}
		return sel[:n]
	}
	for i, x := range ints {
		if bit := uint64(x - base); bit < size {
			sel[n], n = sel[i], n+int(words[bit/64]>>(bit%64)&1)
		}
	}
	return sel[:n]
}

// restricted returns a stage that drops the rows that the sets of the restrictions exclude.
func (x *execution) restricted(only []restriction, out *stage) *stage {
	for _, r := range only {
		if next := out; r.set != nil {
			out = x.stage(func(w *worker) consumer { return r.consumer(next.on(w)) })
		}
	}
	return out
}

// consumer tests rows against the set. While that drops few rows, it tests only some chunks.
func (r restriction) consumer(next consumer) consumer {
	const skippedChunks = 16
	var (
		some selection
		sel  []int32
		ints []int64
		skip int
	)
	return func(c *chunk) {
		if skip > 0 {
			skip--
			next(c)
			return
		}
		sel = operator.Resize(sel, c.n)
		copy(sel, identity)
		if sel = r.set.keep(c.cols[r.column].ints(&ints), sel); len(sel) > c.n-c.n/8 {
			skip = skippedChunks
		}
		some.visit(c, sel, next)
	}
}
