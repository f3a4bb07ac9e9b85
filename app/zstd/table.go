package zstd

import "math/bits"

const (
	maxLog     = 9
	maxSymbols = 53
)

// state is an entry in a finite state entropy (FSE) decoding table.
type state struct {
	base  uint32 // the value is base plus the next extra bits
	next  uint16 // the next state is next plus the following bits
	extra uint8
	bits  uint8
}

// table is an FSE decoding table with 1<<log states.
type table struct {
	states [1 << maxLog]state
	log    uint8
}

// symbols describes the alphabet of one kind of table.
type symbols struct {
	maxLog uint8
	least  uint32 // baseline of symbol 0; later ranges are contiguous
	extra  string // number of extra bits, by symbol
	// The predefined distribution: its accuracy log, and each probability plus 1 as a digit.
	log        uint8
	predefined string
}

// The symbols of RFC 8878, section 3.1.1.3.2, except for offsets beyond the largest window.
var (
	weightSymbols = symbols{maxLog: 6, extra: "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"}
	kinds         = [3]symbols{{
		maxLog: 9, least: 0, log: 6,
		extra: "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" +
			"\x01\x01\x01\x01\x02\x02\x03\x03\x04\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x0e\x0f\x10",
		predefined: "543333333333322233333333343222220000",
	}, {
		maxLog: 8, least: 1, log: 5,
		extra: "\x00\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x0e\x0f" +
			"\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\x1b\x1c",
		predefined: "22222233322222222222222200000",
	}, {
		maxLog: 9, least: 3, log: 6,
		extra: "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" +
			"\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" +
			"\x01\x01\x01\x01\x02\x02\x03\x03\x04\x04\x05\x07\x08\x09\x0a\x0b\x0c\x0d\x0e\x0f\x10",
		predefined: "25433333322222222222222222222222222222222222220000000",
	}}
)

// predefine builds the table for the predefined distribution.
func (t *table) predefine(of *symbols) {
	var shares [maxSymbols]int16
	for i, digit := range []byte(of.predefined) {
		shares[i] = int16(digit) - '1'
	}
	t.build(shares[:len(of.predefined)], of.log, of)
}

// only builds the table for RLE mode, which yields one symbol and consumes no bits.
func (t *table) only(symbol int, of *symbols) {
	var shares [maxSymbols]int16
	shares[symbol] = 1
	t.build(shares[:symbol+1], 0, of)
}

// read builds the table from its description at src[at:], and returns the offset after it.
func (t *table) read(src []byte, at int, of *symbols) (next int, err error) {
	pos := 8 * at
	peek := func() int { // at least 17 bits, padded with zeros
		from := min(pos>>3, len(src))
		return int(little(src[from:min(from+3, len(src))])) >> (pos & 7)
	}
	log := uint8(peek()&15) + 5
	if pos += 4; log > of.maxLog {
		return 0, errTable
	}
	var shares [maxSymbols]int16
	n, present := 0, 0
	for left := 1 << log; left > 0; {
		if n >= len(of.extra) {
			return 0, errTable
		}
		// The value is between 0 and left+1. Small values use one bit less.
		width := bits.Len(uint(left + 1))
		half, short := 1<<(width-1), 1<<width-left-2
		v := peek() & (2*half - 1)
		switch {
		case v&(half-1) < short:
			v, width = v&(half-1), width-1
		case v >= half:
			v -= short
		}
		shares[n] = int16(v - 1)
		n, pos = n+1, pos+width
		if v != 1 {
			left, present = left-max(v-1, 1), present+1
			continue
		}
		for zeros := 3; zeros == 3 && n < len(of.extra); pos += 2 {
			zeros = peek() & 3
			n += zeros
		}
	}
	if next = (pos + 7) >> 3; next > len(src) || present < 2 {
		return 0, errTable
	}
	t.build(shares[:n], log, of)
	return next, nil
}

// build spreads the symbols over the states according to their probabilities, which sum to 1<<log.
// A probability of -1 gets one state at the end of the table.
func (t *table) build(shares []int16, log uint8, of *symbols) {
	var symbolAt [1 << maxLog]uint8
	var seen [maxSymbols]uint16
	var bases [maxSymbols]uint32
	size := 1 << log
	free, base := size, of.least
	for s, share := range shares {
		bases[s], base = base, base+1<<of.extra[s]
		if seen[s] = uint16(share); share < 0 {
			free--
			symbolAt[free], seen[s] = uint8(s), 1
		}
	}
	at, step := 0, size>>1+size>>3+3 // odd, so it visits every state
	for s, share := range shares {
		for range share {
			symbolAt[at] = uint8(s)
			for at = (at + step) & (size - 1); at >= free; {
				at = (at + step) & (size - 1)
			}
		}
	}
	t.log = log
	for i, s := range symbolAt[:size] {
		width := log + 1 - uint8(bits.Len16(seen[s]))
		t.states[i] = state{
			base: bases[s], extra: of.extra[s], bits: width, next: seen[s]<<width - uint16(size),
		}
		seen[s]++
	}
}
