package zstd

import (
	"encoding/binary"
	"math/bits"
)

// codeBits is the length of the longest code of a literal.
const codeBits = 11

// literalCode has, for the next codeBits bits of a stream, the literal that they begin with in the
// high byte, and the length of its code in the low one.
type literalCode [1 << codeBits]uint16

// readLiterals puts the literals of a block, at most so many, into d.literals. It returns their
// number, and where in src the sequences begin.
func (d *Decoder) readLiterals(src []byte, most int) (count, next int, err error) {
	if len(src) == lead {
		return 0, 0, errLiterals
	}
	kind, form := int(src[lead]&3), src[lead]>>2&3
	at := lead + [4]int{1, 2, 1, 3}[form]
	if kind >= blockCompressed {
		at = lead + [4]int{3, 3, 4, 5}[form]
	}
	if at > len(src) {
		return 0, 0, errLiterals
	}
	head, stored := little(src[lead:at]), 1
	switch {
	case kind >= blockCompressed:
		width := [4]int{10, 10, 14, 18}[form]
		count, stored = int(head>>4&(1<<width-1)), int(head>>(4+width))
	case form&1 == 0:
		count = int(head >> 3)
	default:
		count = int(head >> 4)
	}
	if kind == blockRaw {
		stored = count
	}
	if count > most {
		return 0, 0, errSize
	}
	if next = at + stored; next > len(src) {
		return 0, 0, errLiterals
	}
	switch dst := d.literals[:count]; kind {
	case blockRaw:
		copy(dst, src[at:next])
	case blockRun:
		fill(dst, src[at])
	default:
		err = d.decodeLiterals(dst, src[:next], at, kind == literalsRepeat, form > 0)
	}
	return count, next, err
}

// decodeLiterals fills dst from src[at:], which is a code unless the last one is repeated, then one
// stream or four.
func (d *Decoder) decodeLiterals(dst, src []byte, at int, repeat, four bool) (err error) {
	switch {
	case len(dst) == 0 || four && len(dst) < 6:
		return errLiterals
	case !repeat:
		if at, err = d.code.read(src, at); err != nil {
			return err
		}
		d.hasCode = true
	case !d.hasCode:
		return errNoTable
	}
	if four {
		return d.code.decodeFour(dst, src, at)
	}
	place, ok := lastBit(src, at, len(src))
	if !ok || !d.code.decode(dst, src, 8*at, place) {
		return errStream
	}
	return nil
}

// lastBit finds the place where the stream src[from:to] is read from: its highest bit that is set,
// which must be in its last byte.
func lastBit(src []byte, from, to int) (place int, ok bool) {
	if from >= to || to > len(src) || src[to-1] == 0 {
		return 0, false
	}
	return 8*(to-1) + bits.Len8(src[to-1]) - 1, true
}

// read makes the code from the weights at src[at:], and returns where they end.
func (c *literalCode) read(src []byte, at int) (next int, err error) {
	if at >= len(src) {
		return 0, errWeights
	}
	var weights [256]uint8
	head := int(src[at])
	n, stored := 0, head
	if head >= 128 {
		n, stored = head-127, (head-126)/2
	}
	if next = at + 1 + stored; next > len(src) {
		return 0, errWeights
	}
	for i := range n {
		weights[i] = src[at+1+i/2] >> (4 - i&1*4) & 15
	}
	if head < 128 {
		if n, err = decodeWeights(&weights, src[:next], at+1); err != nil {
			return 0, err
		}
	}
	return next, c.build(weights[:n+1])
}

// decodeWeights reads weights that two states of one table give in turn, and returns their number.
func decodeWeights(weights *[256]uint8, src []byte, at int) (n int, err error) {
	var t table
	if at, err = t.read(src, at, &weightSymbols); err != nil {
		return 0, err
	}
	place, ok := lastBit(src, at, len(src))
	if !ok || place-2*int(t.log) < 8*at {
		return 0, errStream
	}
	this, w := take(top(src, place), t.log)
	other, _ := take(w, t.log)
	for place -= 2 * int(t.log); n < 254; n++ {
		s := t.states[this]
		weights[n] = uint8(s.base)
		if place-int(s.bits) < 8*at {
			if place != 8*at {
				return 0, errStream
			}
			weights[n+1] = uint8(t.states[other].base)
			return n + 2, nil
		}
		v, _ := take(top(src, place), s.bits)
		this, other, place = other, int(s.next)+v, place-int(s.bits)
	}
	return 0, errWeights
}

// build makes the code of literals with these weights. The last one is not given: it is what fills
// the sum of all to a power of two.
func (c *literalCode) build(weights []uint8) error {
	var count [16]int
	sum := 0
	for _, w := range weights[:len(weights)-1] {
		count[w]++
		sum += 1 << w >> 1
	}
	longest := bits.Len(uint(sum))
	rest := 1<<longest - sum
	if sum == 0 || longest > codeBits || rest&(rest-1) != 0 {
		return errWeights
	}
	last := uint8(bits.Len(uint(rest)))
	weights[len(weights)-1] = last
	if count[last]++; count[1] == 0 {
		return errWeights
	}
	var from [codeBits + 2]int // where the codes of each weight begin
	for w := 1; w <= longest; w++ {
		from[w+1] = from[w] + count[w]<<(w-1+codeBits-longest)
	}
	for literal, w := range weights {
		if w == 0 {
			continue
		}
		length := longest + 1 - int(w)
		run := c[from[w]:][:1<<(codeBits-length)]
		for i := range run {
			run[i] = uint16(literal<<8 | length)
		}
		from[w] += len(run)
	}
	return nil
}

// decode fills dst from the bits between two places, and reports whether it took exactly those.
func (c *literalCode) decode(dst, src []byte, first, place int) bool {
	for i := range dst {
		if place <= first {
			return false
		}
		e := c[top(src, place)>>(64-codeBits)]
		dst[i], place = byte(e>>8), place-int(e&63)
	}
	return place == first
}

// decodeFour fills the quarters of dst from the four streams behind the three lengths at src[at:].
func (c *literalCode) decodeFour(dst, src []byte, at int) error {
	if len(src)-at < 6 {
		return errLiterals
	}
	var first, place [4]int
	from := at + 6
	for i := range place {
		to, ok := len(src), false
		if i < 3 {
			to = from + int(binary.LittleEndian.Uint16(src[at+2*i:]))
		}
		if place[i], ok = lastBit(src, from, to); !ok {
			return errStream
		}
		first[i], from = 8*from, to
	}
	quarter := (len(dst) + 3) / 4
	done := c.sideBySide(dst, src, quarter, &place)
	for i := range place {
		if !c.decode(dst[i*quarter+done:min((i+1)*quarter, len(dst))], src, first[i], place[i]) {
			return errStream
		}
	}
	return nil
}

// sideBySide decodes five literals of each stream at a time, so that the processor need not wait
// for one lookup to begin the next, and returns how many of each it has done. A stream may run
// into the one before it: then it ends at the wrong place.
func (c *literalCode) sideBySide(dst, src []byte, quarter int, place *[4]int) (done int) {
	for ; 3*quarter+done+5 <= len(dst); done += 5 {
		if min(place[0], place[1], place[2], place[3]) < 8*lead {
			break
		}
		w0, w1 := marked(src, place[0]), marked(src, place[1])
		w2, w3 := marked(src, place[2]), marked(src, place[3])
		o0, o1 := (*[5]byte)(dst[done:]), (*[5]byte)(dst[quarter+done:])
		o2, o3 := (*[5]byte)(dst[2*quarter+done:]), (*[5]byte)(dst[3*quarter+done:])
		w0, w1, w2, w3 = c.one(w0, &o0[0]), c.one(w1, &o1[0]), c.one(w2, &o2[0]), c.one(w3, &o3[0])
		w0, w1, w2, w3 = c.one(w0, &o0[1]), c.one(w1, &o1[1]), c.one(w2, &o2[1]), c.one(w3, &o3[1])
		w0, w1, w2, w3 = c.one(w0, &o0[2]), c.one(w1, &o1[2]), c.one(w2, &o2[2]), c.one(w3, &o3[2])
		w0, w1, w2, w3 = c.one(w0, &o0[3]), c.one(w1, &o1[3]), c.one(w2, &o2[3]), c.one(w3, &o3[3])
		w0, w1, w2, w3 = c.one(w0, &o0[4]), c.one(w1, &o1[4]), c.one(w2, &o2[4]), c.one(w3, &o3[4])
		place[0] -= bits.TrailingZeros64(w0)
		place[1] -= bits.TrailingZeros64(w1)
		place[2] -= bits.TrailingZeros64(w2)
		place[3] -= bits.TrailingZeros64(w3)
	}
	return done
}

// marked is top with the lowest bit set, which five codes do not reach: how far it has moved up
// says how many bits they took.
func marked(src []byte, place int) uint64 { return top(src, place) | 1 }

// one decodes the literal that w begins with, and returns the bits behind it.
func (c *literalCode) one(w uint64, to *byte) uint64 {
	e := c[w>>(64-codeBits)]
	*to = byte(e >> 8)
	return w << (e & 63)
}
