package vectorized

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"

	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// absent is the number returned for a key that is not in a closed dictionary.
	absent = -1
	// Integer keys index an array directly as long as their range is below denseWidth, or below
	// densePerKey times the number of keys.
	denseWidth  = 1 << 17
	densePerKey = 8
	// A table of up to fewSlots slots has a very low load factor, because a second probe costs more
	// than the memory.
	fewSlots = 1 << 14
	// probeLimit is the average number of probes per row above which the executor declines the query.
	probeLimit = 32
	// golden is the multiplier for Fibonacci hashing, which spreads integers over the high bits of a
	// word.
	golden = 0x9E3779B97F4A7C15
)

// dictionary assigns consecutive numbers, starting from 0 and in order of appearance, to the
// distinct keys in a set of columns. It encodes each column separately, and then combines the
// numbers pairwise.
type dictionary struct {
	cols, pairs []table
	out, next   []int32
	both        []int64
}

func newDictionary(columns int) *dictionary {
	return &dictionary{cols: make([]table, columns), pairs: make([]table, max(columns-1, 0))}
}

// close stops assigning numbers. From then on, unknown keys and NULL are reported as absent.
func (t *dictionary) close() {
	for i := range t.cols {
		t.cols[i].closed, t.cols[i].null, t.cols[i].of = true, 0, nil
	}
	for i := range t.pairs {
		t.pairs[i].closed = true
	}
}

// count returns the number of distinct keys.
func (t *dictionary) count() int {
	switch {
	case len(t.pairs) > 0:
		return int(t.pairs[len(t.pairs)-1].count)
	case len(t.cols) > 0:
		return int(t.cols[0].count)
	}
	return 1
}

func (t *dictionary) size() (n int64) {
	for i := range t.cols {
		n += t.cols[i].size()
	}
	for i := range t.pairs {
		n += t.pairs[i].size()
	}
	return n
}

// number returns the number of each row of a chunk, by the given key columns. The result is valid
// until the next call.
func (t *dictionary) number(c *chunk, keys []int) []int32 {
	if t.out = operator.Resize(t.out, c.n); len(keys) == 0 {
		return t.out // all zeros
	}
	t.cols[0].column(c.cols[keys[0]], t.out)
	for k, key := range keys[1:] {
		t.next = operator.Resize(t.next, c.n)
		t.cols[k+1].column(c.cols[key], t.next)
		t.both = paired(t.both, t.out, t.next)
		t.pairs[k].ints(t.both, t.out)
	}
	return t.out
}

// paired packs each pair of numbers into one integer, which is negative if and only if one of them
// is absent.
func paired(buf []int64, a, b []int32) []int64 {
	buf = operator.Resize(buf, len(a))
	for i := range buf {
		buf[i] = int64(a[i])<<32 | int64(b[i])
	}
	return buf
}

// table assigns numbers to the values of one column. It stores each number plus 1, so that 0 marks
// an empty slot.
type table struct {
	count  int32
	closed bool
	null   int32
	// dense is a direct-mapped array for the integers from base onwards. Ids are usually dense.
	dense []int32
	base  int64
	// slots is an open-addressing hash table with linear probing for all other values.
	slots  []slot
	free   int // insertions left before the table must grow
	shift  int
	probes int      // remaining probe budget
	ends   []uint32 // for non-integer values, the end offset in texts, by number
	texts  []byte
	// memo caches the number of each row of the build-side vector of.
	of   *value.Vec
	memo []int32

	buf []int64
	key []byte
}

type slot struct {
	key    int64 // an integer, or the hash of a byte string
	number int32
}

func (t *table) size() int64 {
	return int64(4*(len(t.dense)+len(t.ends)+len(t.memo)) + 16*len(t.slots) + len(t.texts))
}

// column stores the number of each value of c in out.
func (t *table) column(c column, out []int32) {
	v := c.vec
	plain := v.Type.Kind.Class() == value.ClassInt && v.Nulls == nil
	if plain && !c.fixed {
		t.ints(c.ints(&t.buf), out)
		return
	}
	t.probes += probeLimit * len(out)
	if !c.fixed {
		for i := range out {
			out[i] = t.value(v, c.row(i))
		}
		return
	}
	if t.of != v {
		t.of, t.memo = v, make([]int32, v.Len())
	}
	memo := t.memo
	for i, at := range c.at {
		if memo[at] == 0 {
			memo[at] = t.value(v, int(at)) + 1
		}
		out[i] = memo[at] - 1
	}
}

func (t *table) ints(ints []int64, out []int32) {
	if t.probes += probeLimit * len(out); t.count == 0 && !t.closed {
		t.makeDense(slices.Min(ints), slices.Max(ints))
	}
	dense, base := t.dense, t.base
	out = out[:len(ints)]
	for i, x := range ints {
		if at := uint64(x - base); at < uint64(len(dense)) && dense[at] != 0 {
			out[i] = dense[at] - 1
		} else {
			out[i] = t.int(x)
			dense, base = t.dense, t.base
		}
	}
}

// value returns the number of value i of a vector.
func (t *table) value(v *value.Vec, i int) int32 {
	switch k := v.Type.Kind; {
	case v.IsNull(i):
		return t.fill(&t.null)
	case v.Ints != nil:
		return t.int(v.Ints[i])
	case v.Offs != nil && k < value.JSONB:
		return t.text(v.Text(i))
	}
	t.key = row.AppendKeyColumn(t.key[:0], v, i) // equal values have equal key encodings
	return t.text(t.key)
}

// fill returns the number stored in a slot, assigning the next one if the slot is empty and the
// table is open.
func (t *table) fill(entry *int32) int32 {
	if *entry == 0 && !t.closed {
		t.count++
		*entry = t.count
	}
	return *entry - 1
}

func (t *table) int(x int64) int32 {
	if at := uint64(x - t.base); at < uint64(len(t.dense)) {
		return t.fill(&t.dense[at])
	}
	if t.free == 0 {
		if !t.closed && t.makeDense(x, x) {
			return t.int(x)
		}
		t.grow()
	}
	for at := t.home(x); ; at = t.next(at) {
		if s := &t.slots[at]; s.number == 0 {
			return t.take(s, x)
		} else if s.key == x {
			return s.number - 1
		}
	}
}

func (t *table) text(b []byte) int32 {
	if t.free == 0 {
		t.grow()
	}
	h := hash(b)
	for at := t.home(h); ; at = t.next(at) {
		s := &t.slots[at]
		if s.number == 0 && t.closed {
			return absent
		}
		if s.number == 0 {
			for len(t.ends) <= int(t.count) { // empty entries for the initial offset and for NULL
				t.ends = append(t.ends, uint32(len(t.texts)))
			}
			t.texts = append(t.texts, b...)
			declineIf(len(t.texts) >= 1<<31-1)
			t.ends = append(t.ends, uint32(len(t.texts)))
			return t.take(s, h)
		}
		if s.key == h && bytes.Equal(b, t.texts[t.ends[s.number-1]:t.ends[s.number]]) {
			return s.number - 1
		}
	}
}

// hash hashes a byte string. Unlike value.HashBytes, it reads the tail as an overlapping word
// rather than byte by byte.
func hash(b []byte) int64 {
	h, n := uint64(len(b)), len(b)
	if n < 8 {
		for _, c := range b {
			h = h<<8 | uint64(c)
		}
		return int64(h)
	}
	for at := 0; at < n-8; at += 8 {
		h = mix(h ^ binary.LittleEndian.Uint64(b[at:]))
	}
	return int64(h ^ binary.LittleEndian.Uint64(b[n-8:]))
}

func mix(x uint64) uint64 {
	hi, lo := bits.Mul64(x^golden, 0xC2B2AE3D27D4EB4F)
	return hi ^ lo
}

func (t *table) home(key int64) int { return int(mix(uint64(key)) * golden >> (t.shift & 63)) }

func (t *table) next(at int) int {
	t.probes--
	declineIf(t.probes < 0)
	return (at + 1) & (len(t.slots) - 1)
}

// take assigns an empty slot to a key.
func (t *table) take(s *slot, key int64) int32 {
	if !t.closed {
		s.key = key
		t.free--
	}
	return t.fill(&s.number)
}

// makeDense rebuilds the dense array so that it covers all integers seen so far and the range from
// least to most, with some slack. It returns false if the range would be too sparse.
func (t *table) makeDense(least, most int64) bool {
	for i, number := range t.dense {
		if x := t.base + int64(i); number != 0 {
			least, most = min(least, x), max(most, x)
		}
	}
	for _, s := range t.slots {
		if s.number != 0 {
			least, most = min(least, s.key), max(most, s.key)
		}
	}
	width := uint64(most - least)
	if width >= max(denseWidth, densePerKey*uint64(t.count)) {
		return false
	}
	slack := width/4 + 16
	dense, base := make([]int32, width+2*slack), least-int64(slack)
	for i, number := range t.dense {
		if number != 0 {
			dense[t.base+int64(i)-base] = number
		}
	}
	for _, s := range t.slots {
		if s.number != 0 {
			dense[s.key-base] = s.number
		}
	}
	t.dense, t.base, t.slots, t.free = dense, base, nil, 0
	return true
}

func (t *table) grow() {
	old := t.slots
	t.slots = make([]slot, max(1024, 2*len(old)))
	t.shift = 64 - bits.TrailingZeros(uint(len(t.slots)))
	if t.free = len(t.slots) / 2; len(t.slots) <= fewSlots {
		t.free = len(t.slots) / 8
	}
	for _, s := range old {
		if s.number == 0 {
			continue
		}
		t.free--
		at := t.home(s.key)
		for t.slots[at].number != 0 {
			at = t.next(at)
		}
		t.slots[at] = s
	}
}
