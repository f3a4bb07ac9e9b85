package zstd

import (
	"encoding/binary"
	"math/bits"
)

// codeBits is the maximum length of a Huffman code.
const codeBits = 11

// literalCode is a Huffman decoding table, indexed by the next codeBits bits of a stream. Each
// entry has the literal in its high byte and the code length in its low byte.
type literalCode [1 << codeBits]uint16

// readLiterals decodes the literals section of a block, with at most limit literals, into
// d.literals. It returns their number and the offset in src of the sequences section.
func (d *Decoder) readLiterals(src []byte, limit int) (count, next int, err error) {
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
	if count > limit {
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

// decodeLiterals fills dst from src[at:], which holds a Huffman tree description, unless repeat is
// set, and then one or four streams.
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
	pos, ok := lastBit(src, at, len(src))
	if !ok || !d.code.decode(dst, src, 8*at, pos) {
		return errStream
	}
	return nil
}

// lastBit returns the position at which reading of the stream src[from:to] starts. That is its
// highest set bit, which must be in its last byte.
func lastBit(src []byte, from, to int) (pos int, ok bool) {
	if from >= to || to > len(src) || src[to-1] == 0 {
		return 0, false
	}
	return 8*(to-1) + bits.Len8(src[to-1]) - 1, true
}

// read builds the table from the Huffman weights at src[at:], and returns the offset after them.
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

// decodeWeights decodes FSE-compressed weights, which use two interleaved states, and returns their
// number.
func decodeWeights(weights *[256]uint8, src []byte, at int) (n int, err error) {
	var t table
	if at, err = t.read(src, at, &weightSymbols); err != nil {
		return 0, err
	}
	pos, ok := lastBit(src, at, len(src))
	if !ok || pos-2*int(t.log) < 8*at {
		return 0, errStream
	}
	this, w := take(top(src, pos), t.log)
	other, _ := take(w, t.log)
	for pos -= 2 * int(t.log); n < 254; n++ {
		s := t.states[this]
		weights[n] = uint8(s.base)
		if pos-int(s.bits) < 8*at {
			if pos != 8*at {
				return 0, errStream
			}
			weights[n+1] = uint8(t.states[other].base)
			return n + 2, nil
		}
		v, _ := take(top(src, pos), s.bits)
		this, other, pos = other, int(s.next)+v, pos-int(s.bits)
	}
	return 0, errWeights
}

// build builds the table from the weights. The last weight is implied: it completes their sum to a
// power of two.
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
	var from [codeBits + 2]int // first table index for each weight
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

// decode fills dst from the bits between first and pos, and reports whether it consumed exactly
// those.
func (c *literalCode) decode(dst, src []byte, first, pos int) bool {
	for i := range dst {
		if pos <= first {
			return false
		}
		e := c[top(src, pos)>>(64-codeBits)]
		dst[i], pos = byte(e>>8), pos-int(e&63)
	}
	return pos == first
}

// decodeFour fills the quarters of dst from four streams, which follow a jump table of three
// lengths at src[at:].
func (c *literalCode) decodeFour(dst, src []byte, at int) error {
	if len(src)-at < 6 {
		return errLiterals
	}
	var first, pos [4]int
	from := at + 6
	for i := range pos {
		to, ok := len(src), false
		if i < 3 {
			to = from + int(binary.LittleEndian.Uint16(src[at+2*i:]))
		}
		if pos[i], ok = lastBit(src, from, to); !ok {
			return errStream
		}
		first[i], from = 8*from, to
	}
	quarter := (len(dst) + 3) / 4
	done := c.decodeInterleaved(dst, src, quarter, &pos)
	for i := range pos {
		if !c.decode(dst[i*quarter+done:min((i+1)*quarter, len(dst))], src, first[i], pos[i]) {
			return errStream
		}
	}
	return nil
}

// decodeInterleaved decodes five literals from each stream per iteration, so that the table lookups
// can overlap in the processor. It returns the number decoded per stream. A stream may overrun into
// the previous one, in which case it ends at the wrong position.
func (c *literalCode) decodeInterleaved(dst, src []byte, quarter int, pos *[4]int) (done int) {
	for ; 3*quarter+done+5 <= len(dst); done += 5 {
		if min(pos[0], pos[1], pos[2], pos[3]) < 8*lead {
			break
		}
		w0, w1 := marked(src, pos[0]), marked(src, pos[1])
		w2, w3 := marked(src, pos[2]), marked(src, pos[3])
		o0, o1 := (*[5]byte)(dst[done:]), (*[5]byte)(dst[quarter+done:])
		o2, o3 := (*[5]byte)(dst[2*quarter+done:]), (*[5]byte)(dst[3*quarter+done:])
		w0, w1, w2, w3 = c.one(w0, &o0[0]), c.one(w1, &o1[0]), c.one(w2, &o2[0]), c.one(w3, &o3[0])
		w0, w1, w2, w3 = c.one(w0, &o0[1]), c.one(w1, &o1[1]), c.one(w2, &o2[1]), c.one(w3, &o3[1])
		w0, w1, w2, w3 = c.one(w0, &o0[2]), c.one(w1, &o1[2]), c.one(w2, &o2[2]), c.one(w3, &o3[2])
		w0, w1, w2, w3 = c.one(w0, &o0[3]), c.one(w1, &o1[3]), c.one(w2, &o2[3]), c.one(w3, &o3[3])
		w0, w1, w2, w3 = c.one(w0, &o0[4]), c.one(w1, &o1[4]), c.one(w2, &o2[4]), c.one(w3, &o3[4])
		pos[0] -= bits.TrailingZeros64(w0)
		pos[1] -= bits.TrailingZeros64(w1)
		pos[2] -= bits.TrailingZeros64(w2)
		pos[3] -= bits.TrailingZeros64(w3)
	}
	return done
}

// marked is top with a sentinel in the lowest bit, which five codes cannot reach. The distance that
// the sentinel has been shifted is the number of bits consumed.
func marked(src []byte, pos int) uint64 { return top(src, pos) | 1 }

// one decodes the literal at the start of w, and returns the remaining bits.
func (c *literalCode) one(w uint64, to *byte) uint64 {
	e := c[w>>(64-codeBits)]
	*to = byte(e >> 8)
	return w << (e & 63)
}
