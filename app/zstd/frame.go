package zstd

import "encoding/binary"

// MaxSize is the most that a frame may unpack to in any network, and its greatest window.
const MaxSize = 64 << 20

// BytesPerBlock is how many bytes of content allow a frame one more block than two.
const BytesPerBlock = 1 << 10

const (
	magic    = "\x28\xb5\x2f\xfd"
	maxBlock = 128 << 10
	// slack is room behind the content and the literals: short runs are copied 32 bytes at a time.
	slack = 32
	// lead is how many bytes of the frame stand before a block in the slice that its readers get.
	// Streams are read backwards, 8 bytes at a time, and the headers before a block have at least 9.
	lead = 8
)

// Error is the rule that a frame breaks.
type Error string

// Error implements error.
func (e Error) Error() string { return string(e) }

const (
	errMagic     Error = "it is not a Zstandard frame"
	errShort     Error = "the frame is cut short"
	errFlags     Error = "the frame has a checksum, a dictionary or a reserved bit"
	errNoSize    Error = "the frame does not declare its size"
	errTooLarge  Error = "the frame declares too much"
	errOtherSize Error = "the frame declares another size"
	errSize      Error = "the frame does not have the size that it declares"
	errTrailing  Error = "bytes follow the frame"
	errBlocks    Error = "the frame has too many blocks"
	errBlock     Error = "a block is too long or of a reserved type"
	errLiterals  Error = "the literals of a block are malformed"
	errWeights   Error = "the code of literals is malformed"
	errTable     Error = "a table of probabilities is malformed"
	errNoTable   Error = "a block repeats a table that no block has had"
	errSequences Error = "the sequences of a block are malformed"
	errStream    Error = "a stream of bits does not end with its last symbol"
	errOffset    Error = "a match begins outside the window"
)

// Is reports whether b begins like a frame. No payload of rows does.
func Is(b []byte) bool { return len(b) >= len(magic) && string(b[:len(magic)]) == magic }

// Length is how many bytes a payload has once it is unpacked, if it is a frame, by what it says.
func Length(payload []byte) int {
	if size, err := Size(payload); err == nil {
		return size
	}
	return len(payload)
}

// header is what a frame says of itself.
type header struct {
	size, window int
	length       int // of the header
}

// Size is how many bytes a frame says that it unpacks to, 1 to MaxSize. Errors are of type Error.
func Size(frame []byte) (int, error) {
	h, err := readHeader(frame)
	return h.size, err
}

func readHeader(b []byte) (header, error) {
	if !Is(b) {
		return header{}, errMagic
	}
	if len(b) < 6 {
		return header{}, errShort
	}
	flags, at := b[4], 5
	single, width := flags&0x20 != 0, 1<<(flags>>6)
	var window uint64
	switch {
	case flags&0x1f != 0:
		return header{}, errFlags
	case !single && width == 1:
		return header{}, errNoSize
	case !single:
		window = uint64(8+b[at]&7) << (7 + b[at]>>3)
		at++
	}
	if len(b) < at+width {
		return header{}, errShort
	}
	size := little(b[at : at+width])
	if width == 2 {
		size += 256
	}
	if single {
		window = size
	}
	switch {
	case size == 0:
		return header{}, errNoSize
	case size > MaxSize || window > MaxSize:
		return header{}, errTooLarge
	}
	return header{size: int(size), window: int(window), length: at + width}, nil
}

// little reads a number of up to 8 bytes, the least first.
func little(b []byte) (v uint64) {
	for i, c := range b {
		v |= uint64(c) << (8 * i)
	}
	return v
}

// Decoder unpacks frames, one after the other, into memory that it keeps. The zero value is ready.
type Decoder struct {
	buf      []byte
	out      []byte // the content and slack
	literals []byte // those of a block and slack
	at       int    // how much of the content is there
	window   int
	recent   [3]int // offsets, the latest first

	code    literalCode
	hasCode bool
	tables  [3]table // of lengths of literals, offsets, lengths of matches
	has     [3]bool
}

// Unpack returns the content of a frame that declares at most so many bytes. It is good until the
// next call. Errors are of type Error.
func (d *Decoder) Unpack(frame []byte, most int) ([]byte, error) {
	h, err := readHeader(frame)
	if err != nil {
		return nil, err
	}
	if h.size > most {
		return nil, errTooLarge
	}
	d.begin(h)
	at, longest := h.length, min(h.window, maxBlock)
	for left, last := 2+h.size/BytesPerBlock, false; !last; left-- {
		if left == 0 {
			return nil, errBlocks
		}
		if len(frame)-at < 3 {
			return nil, errShort
		}
		head := int(little(frame[at : at+3]))
		last, at = head&1 != 0, at+3
		kind, n := head>>1&3, head>>3
		stored := n
		if kind == blockRun {
			stored = 1
		}
		switch {
		case n > longest || kind > blockCompressed:
			return nil, errBlock
		case stored > len(frame)-at:
			return nil, errShort
		}
		if err := d.block(kind, n, frame[at-lead:at+stored], min(h.size, d.at+longest)); err != nil {
			return nil, err
		}
		at += stored
	}
	switch {
	case d.at != h.size:
		return nil, errSize
	case at != len(frame):
		return nil, errTrailing
	}
	return d.out[:h.size:h.size], nil
}

// Exactly is Unpack for a frame that must have n bytes.
func (d *Decoder) Exactly(frame []byte, n int) ([]byte, error) {
	if size, err := Size(frame); err == nil && size != n {
		return nil, errOtherSize
	}
	return d.Unpack(frame, n)
}

// begin forgets the last frame, and makes room for the next.
func (d *Decoder) begin(h header) {
	out, literals := h.size+slack, min(h.size, maxBlock)+slack
	if len(d.buf) < out+literals {
		d.buf = make([]byte, out+literals)
	}
	d.out, d.literals = d.buf[:out], d.buf[out:out+literals]
	d.at, d.window, d.recent = 0, h.window, [3]int{1, 4, 8}
	d.hasCode, d.has = false, [3]bool{}
}

// The types of blocks, and of their literals.
const (
	blockRaw        = 0
	blockRun        = 1
	blockCompressed = 2
	literalsRepeat  = 3 // compressed by the code of an earlier block
)

// block adds a block to the content, which may then reach up to end. src has the lead before it.
func (d *Decoder) block(kind, n int, src []byte, end int) error {
	if kind == blockCompressed {
		count, at, err := d.readLiterals(src, end-d.at)
		if err != nil {
			return err
		}
		return d.readSequences(src, at, count, end)
	}
	if n > end-d.at {
		return errSize
	}
	if kind == blockRaw {
		copy(d.out[d.at:], src[lead:])
	} else {
		fill(d.out[d.at:d.at+n], src[lead])
	}
	d.at += n
	return nil
}

func fill(b []byte, c byte) {
	if len(b) == 0 {
		return
	}
	b[0] = c
	for n := 1; n < len(b); n *= 2 {
		copy(b[n:], b[:n])
	}
}

// A place in a stream that is read backwards is the number of bits of src before it. Bits from
// before the stream's beginning may be looked at; who takes one ends at the wrong place.

// top returns the bits before a place, the nearest as the highest: 57 or more. The place lies at
// least 8 bytes into src.
func top(src []byte, place int) uint64 {
	end := (place + 7) >> 3
	return binary.LittleEndian.Uint64(src[end-8:end]) << (uint(-place) & 7)
}

// take splits off the highest n bits, fewer than 32.
func take(w uint64, n uint8) (v int, rest uint64) {
	return int(w >> 1 >> (^n & 63)), w << (n & 63)
}
