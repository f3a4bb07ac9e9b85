package zstd

import "encoding/binary"

// MaxSize is the maximum content size, and the maximum window size, of a frame in any network.
const MaxSize = 64 << 20

// BytesPerBlock limits the blocks in a frame to two, plus one per BytesPerBlock bytes of content.
const BytesPerBlock = 1 << 10

const (
	magic    = "\x28\xb5\x2f\xfd"
	maxBlock = 128 << 10
	// slack is the padding after the content and the literals, so that short runs can be copied 32
	// bytes at a time.
	slack = 32
	// lead is the number of frame bytes that precede a block in the slice passed to its readers.
	// Bitstreams are read backwards 8 bytes at a time, and the headers before a block have at least 9.
	lead = 8
)

// Error names the rule that a frame violates.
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

// Is reports whether b starts with the magic number of a frame. No row payload does.
func Is(b []byte) bool { return len(b) >= len(magic) && string(b[:len(magic)]) == magic }

// Length returns the declared content size of payload if it is a frame, and otherwise its length.
func Length(payload []byte) int {
	if size, err := Size(payload); err == nil {
		return size
	}
	return len(payload)
}

// header is a decoded frame header.
type header struct {
	size, window int
	length       int // of the header, in bytes
}

// Size returns the content size that a frame declares, from 1 to MaxSize. Errors are of type Error.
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

// little decodes a little-endian integer of up to 8 bytes.
func little(b []byte) (v uint64) {
	for i, c := range b {
		v |= uint64(c) << (8 * i)
	}
	return v
}

// Decoder decompresses frames one at a time into a reused buffer. The zero value is ready to use.
type Decoder struct {
	buf      []byte
	out      []byte // the content, plus slack
	literals []byte // literals of the current block, plus slack
	at       int    // content bytes produced so far
	window   int
	recent   [3]int // repeat offsets, most recent first

	code    literalCode
	hasCode bool
	tables  [3]table // literal lengths, offsets, match lengths
	has     [3]bool
}

// Unpack returns the content of a frame that declares at most limit bytes. The result is valid
// until the next call. Errors are of type Error.
func (d *Decoder) Unpack(frame []byte, limit int) ([]byte, error) {
	h, err := readHeader(frame)
	if err != nil {
		return nil, err
	}
	if h.size > limit {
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

// Exactly is like Unpack, for a frame whose content must be exactly n bytes.
func (d *Decoder) Exactly(frame []byte, n int) ([]byte, error) {
	if size, err := Size(frame); err == nil && size != n {
		return nil, errOtherSize
	}
	return d.Unpack(frame, n)
}

// begin resets the decoder and sizes its buffer for the next frame.
func (d *Decoder) begin(h header) {
	out, literals := h.size+slack, min(h.size, maxBlock)+slack
	if len(d.buf) < out+literals {
		d.buf = make([]byte, out+literals)
	}
	d.out, d.literals = d.buf[:out], d.buf[out:out+literals]
	d.at, d.window, d.recent = 0, h.window, [3]int{1, 4, 8}
	d.hasCode, d.has = false, [3]bool{}
}

// The types of blocks and of literals sections.
const (
	blockRaw        = 0
	blockRun        = 1
	blockCompressed = 2
	literalsRepeat  = 3 // treeless: uses an earlier block's Huffman table
)

// block decodes one block, which may extend the content up to end. src starts with lead bytes
// before the block.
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

// A position in a backward bitstream is the number of bits of src that precede it. A reader may
// peek at bits before the start of the stream. If it consumes one, it ends at the wrong position,
// which is detected.

// top returns at least 57 bits that precede pos, with the nearest as the most significant. pos must
// be at least 8 bytes into src.
func top(src []byte, pos int) uint64 {
	end := (pos + 7) >> 3
	return binary.LittleEndian.Uint64(src[end-8:end]) << (uint(-pos) & 7)
}

// take splits off the n most significant bits of w, where n < 32.
func take(w uint64, n uint8) (v int, rest uint64) {
	return int(w >> 1 >> (^n & 63)), w << (n & 63)
}
