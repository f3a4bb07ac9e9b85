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
	// absent is the number of a key that a closed numbering does not have.
	absent = -1
	// Integers have a slot each while they lie within nearWidth, or within nearKeys for each key.
	nearWidth = 1 << 17
	nearKeys  = 8
	// Up to fewSlots a table is kept nearly empty: a second probe costs more than its memory does.
	fewSlots = 1 << 14
	// probeLimit is the average number of probes per row above which hashing is given up.
	probeLimit = 32
	// golden spreads integers over the high bits of a word.
	golden = 0x9E3779B97F4A7C15
)

// numbering gives the distinct keys of some columns the numbers from 0, in the order in which they
// come. Each column is numbered on its own, then the pairs of numbers.
type numbering struct {
	cols, pairs []table
	out, next   []int32
	both        []int64
}

func newNumbering(columns int) *numbering {
	return &numbering{cols: make([]table, columns), pairs: make([]table, max(columns-1, 0))}
}

// close ends the giving of numbers: from now on new keys are absent, and so is NULL.
func (t *numbering) close() {
	for i := range t.cols {
		t.cols[i].closed, t.cols[i].null, t.cols[i].of = true, 0, nil
	}
	for i := range t.pairs {
		t.pairs[i].closed = true
	}
}

// count is how many keys there are.
func (t *numbering) count() int {
	switch {
	case len(t.pairs) > 0:
		return int(t.pairs[len(t.pairs)-1].count)
	case len(t.cols) > 0:
		return int(t.cols[0].count)
	}
	return 1
}

func (t *numbering) size() (n int64) {
	for i := range t.cols {
		n += t.cols[i].size()
	}
	for i := range t.pairs {
		n += t.pairs[i].size()
	}
	return n
}

// number returns the numbers of the rows of a chunk by some columns, valid until the next call.
func (t *numbering) number(c *chunk, keys []int) []int32 {
	if t.out = operator.Resize(t.out, c.n); len(keys) == 0 {
		return t.out // which has only zeros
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

// paired makes one integer of each two numbers. With an absent one it is negative, as no other is.
func paired(buf []int64, a, b []int32) []int64 {
	buf = operator.Resize(buf, len(a))
	for i := range buf {
		buf[i] = int64(a[i])<<32 | int64(b[i])
	}
	return buf
}

// table numbers the values of one column. It keeps each number plus 1, so that 0 is none.
type table struct {
	count  int32
	closed bool
	null   int32
	// near has a slot for each integer from base on: ids mostly lie close together.
	near []int32
	base int64
	// slots have all others, by open addressing.
	slots  []slot
	free   int // how many more may be taken
	shift  int
	probes int      // that may still be made
	ends   []uint32 // of values that are no integers, by number: where each ends in texts
	texts  []byte
	// memo has the numbers of the rows of a fixed vector.
	of   *value.Vec
	memo []int32

	buf []int64
	key []byte
}

type slot struct {
	key    int64 // an integer, or the hash of bytes
	number int32
}

func (t *table) size() int64 {
	return int64(4*(len(t.near)+len(t.ends)+len(t.memo)) + 16*len(t.slots) + len(t.texts))
}

// column numbers the values of a column.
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
		t.place(slices.Min(ints), slices.Max(ints))
	}
	near, base := t.near, t.base
	out = out[:len(ints)]
	for i, x := range ints {
		if at := uint64(x - base); at < uint64(len(near)) && near[at] != 0 {
			out[i] = near[at] - 1
		} else {
			out[i] = t.int(x)
			near, base = t.near, t.base
		}
	}
}

// value numbers value i of a vector.
func (t *table) value(v *value.Vec, i int) int32 {
	switch k := v.Type.Kind; {
	case v.IsNull(i):
		return t.fill(&t.null)
	case v.Ints != nil:
		return t.int(v.Ints[i])
	case v.Offs != nil && k < value.JSONB:
		return t.text(v.Text(i))
	}
	t.key = row.AppendKeyColumn(t.key[:0], v, i) // equal values have equal keys
	return t.text(t.key)
}

// fill returns the number in a place, which gets the next one if it has none.
func (t *table) fill(place *int32) int32 {
	if *place == 0 && !t.closed {
		t.count++
		*place = t.count
	}
	return *place - 1
}

func (t *table) int(x int64) int32 {
	if at := uint64(x - t.base); at < uint64(len(t.near)) {
		return t.fill(&t.near[at])
	}
	if t.free == 0 {
		if !t.closed && t.place(x, x) {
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
			for len(t.ends) <= int(t.count) { // the start, and NULL, have no bytes
				t.ends = append(t.ends, uint32(len(t.texts)))
			}
			t.texts = append(t.texts, b...)
			giveUpIf(len(t.texts) >= 1<<31-1)
			t.ends = append(t.ends, uint32(len(t.texts)))
			return t.take(s, h)
		}
		if s.key == h && bytes.Equal(b, t.texts[t.ends[s.number-1]:t.ends[s.number]]) {
			return s.number - 1
		}
	}
}

// hash reads the end of a text as a whole word too, where value.HashBytes goes byte by byte.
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
	giveUpIf(t.probes < 0)
	return (at + 1) & (len(t.slots) - 1)
}

// take gives an empty slot to a key.
func (t *table) take(s *slot, key int64) int32 {
	if !t.closed {
		s.key = key
		t.free--
	}
	return t.fill(&s.number)
}

// place gives a near slot to all integers so far and those from least to most, with room for more,
// unless they lie too far apart.
func (t *table) place(least, most int64) bool {
	for i, number := range t.near {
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
	if width >= max(nearWidth, nearKeys*uint64(t.count)) {
		return false
	}
	room := width/4 + 16
	near, base := make([]int32, width+2*room), least-int64(room)
	for i, number := range t.near {
		if number != 0 {
			near[t.base+int64(i)-base] = number
		}
	}
	for _, s := range t.slots {
		if s.number != 0 {
			near[s.key-base] = s.number
		}
	}
	t.near, t.base, t.slots, t.free = near, base, nil, 0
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
