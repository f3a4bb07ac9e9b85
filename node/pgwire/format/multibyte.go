package format

import (
	"encoding/binary"
	"maps"
	"math/bits"
	"slices"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// multibyte is an East Asian encoding. Its table comes from golang.org/x/text, which follows web
// browsers, and is corrected to match PostgreSQL's. A code is the bytes of a character as a
// big-endian number.
type multibyte struct {
	base encoding.Encoding
	// length returns the length of the character at the start of text, whose first byte is not ASCII.
	length func(text []byte) int
	// minTrail is the lowest valid value of the bytes after the first.
	minTrail byte

	omitted   []codeRange     // codes that PostgreSQL lacks
	private   []privateArea   // user-defined characters
	corrected map[uint32]rune // codes to which PostgreSQL gives another meaning
	preferred []codeRange     // among the codes of one character; otherwise the lowest is written

	once  sync.Once
	runes map[uint32]rune // of the codes with up to three bytes
	codes map[rune]uint32
}

type codeRange struct{ first, last uint32 }

func within(ranges []codeRange, code uint32) bool {
	return slices.ContainsFunc(ranges, func(r codeRange) bool {
		return r.first <= code && code <= r.last
	})
}

// privateArea maps a rectangle of two-byte codes, given by its corners, to consecutive characters.
type privateArea struct {
	codeRange
	start rune
}

func twoBytes([]byte) int { return 2 }

var (
	gbk = &multibyte{
		base: simplifiedchinese.GBK, length: twoBytes, minTrail: 0x40,
		omitted: []codeRange{
			{0xa2e3, 0xa2e3}, {0xa3a0, 0xa3a0}, {0xa8bf, 0xa8bf}, {0xa989, 0xa995}, {0xfe50, 0xfe9f},
		},
	}
	gb18030 = &multibyte{
		base: simplifiedchinese.GB18030, minTrail: '0',
		length: func(text []byte) int {
			if len(text) > 1 && text[1] >= '0' && text[1] <= '9' {
				return 4
			}
			return 2
		},
		private: []privateArea{
			{codeRange{0xaaa1, 0xaffe}, 0xe000},
			{codeRange{0xf8a1, 0xfefe}, 0xe234},
			{codeRange{0xa140, 0xa7a0}, 0xe4c6},
		},
	}
	eucCN = &multibyte{
		base: simplifiedchinese.GBK, length: twoBytes, minTrail: 0xa1,
		omitted: []codeRange{
			{0, 0xa0ff}, {0xa2a1, 0xa2aa}, {0xa2e3, 0xa2e3}, {0xa6e0, 0xa6f5}, {0xa8bb, 0xa8c0},
		},
		corrected: map[uint32]rune{0xa1a4: 0x30fb, 0xa1aa: 0x2015},
	}
	// Vendors disagree about C6A1 to C8FE, so these are omitted although PostgreSQL has some.
	big5 = &multibyte{
		base: traditionalchinese.Big5, length: twoBytes, minTrail: 0x40,
		omitted: []codeRange{{0, 0xa0ff}, {0xa3c0, 0xa3e1}, {0xc6a1, 0xc8fe}, {0xf9dd, 0xffff}},
		corrected: map[uint32]rune{
			0xa145: 0x2022, 0xa14e: 0xff64, 0xa1c2: 0x203e, 0xa1e3: 0x223c, 0xa1f2: 0x2641,
			0xa1f3: 0x2609, 0xa241: 0xff0f, 0xa242: 0xff3c, 0xa244: 0xa5, 0xa246: 0xa2, 0xa247: 0xa3,
		},
		preferred: []codeRange{{0xa241, 0xa242}, {0xa451, 0xa451}, {0xa4ca, 0xa4ca}},
	}
	shiftJIS = &multibyte{
		base: japanese.ShiftJIS, minTrail: 0x40,
		length: func(text []byte) int {
			if text[0] >= 0xa1 && text[0] <= 0xdf { // half-width katakana
				return 1
			}
			return 2
		},
		preferred: []codeRange{{0xfa40, 0xfa53}, {0xfa55, 0xfa5a}, {0xfa5c, 0xfc4b}},
	}
	eucJP = &multibyte{
		base: japanese.EUCJP, minTrail: 0xa1,
		length: func(text []byte) int {
			if text[0] == 0x8f {
				return 3
			}
			return 2
		},
		omitted:   []codeRange{{0xf9a1, 0xfcfe}, {0x8fa2b7, 0x8fa2b7}},
		corrected: map[uint32]rune{0x8fa2c3: 0xffe4},
	}
	eucKR = &multibyte{
		base: korean.EUCKR, length: twoBytes, minTrail: 0xa1,
		omitted: []codeRange{{0, 0xa0ff}}, corrected: map[uint32]rune{0xa2e8: 0x327e},
	}
	uhc = &multibyte{
		base: korean.EUCKR, length: twoBytes, minTrail: 0x41,
		private: []privateArea{
			{codeRange{0xc9a1, 0xc9fe}, 0xe000}, {codeRange{0xfea1, 0xfefe}, 0xe05e},
		},
		corrected: map[uint32]rune{0xa2e8: 0x327e},
	}
)

func codeOf(char []byte) (code uint32) {
	for _, b := range char {
		code = code<<8 | uint32(b)
	}
	return code
}

func appendCode(dst []byte, code uint32) []byte {
	return append(dst, binary.BigEndian.AppendUint32(nil, code)[bits.LeadingZeros32(code)/8:]...)
}

// lookUp decodes one character with the library's table.
func (m *multibyte) lookUp(char []byte) (r rune, ok bool) {
	text, err := m.base.NewDecoder().Bytes(char)
	r, n := utf8.DecodeRune(text)
	// The library returns U+FFFD for invalid codes, and only GB18030 has a code for it.
	return r, err == nil && n == len(text) && (r != utf8.RuneError || codeOf(char) == 0x8431a437)
}

// build fills the tables on first use.
func (m *multibyte) build() {
	m.runes, m.codes = map[uint32]rune{}, map[rune]uint32{}
	var extend func(char []byte)
	extend = func(char []byte) {
		if n := m.length(char); n == len(char) {
			if r, ok := m.lookUp(char); ok && !within(m.omitted, codeOf(char)) {
				m.runes[codeOf(char)] = r
			}
		} else if n < 4 {
			for b := m.minTrail; b < 0xff; b++ {
				extend(append(char, b))
			}
		}
	}
	for b := byte(0x81); b < 0xff; b++ {
		extend([]byte{b})
	}
	for _, area := range m.private {
		r := area.start
		for code := area.first; code <= area.last; code++ {
			if b := byte(code); b >= byte(area.first) && b <= byte(area.last) && b != 0x7f {
				m.runes[code], r = r, r+1
			}
		}
	}
	maps.Copy(m.runes, m.corrected)
	for _, code := range slices.Sorted(maps.Keys(m.runes)) {
		if r := m.runes[code]; m.codes[r] == 0 || within(m.preferred, code) {
			m.codes[r] = code
		}
	}
}

func (m *multibyte) size(text []byte) int { return m.length(text) }

func (m *multibyte) wellFormed(char []byte) bool {
	return !slices.ContainsFunc(char[1:], func(b byte) bool { return b < m.minTrail || b == 0xff })
}

func (m *multibyte) decode(char []byte) (r rune, ok bool) {
	if len(char) == 4 {
		return m.lookUp(char)
	}
	m.once.Do(m.build)
	r, ok = m.runes[codeOf(char)]
	return r, ok
}

func (m *multibyte) encode(dst []byte, r rune) (out []byte, ok bool) {
	m.once.Do(m.build)
	if code, ok := m.codes[r]; ok {
		return appendCode(dst, code), true
	}
	char, err := m.base.NewEncoder().Bytes(utf8.AppendRune(nil, r))
	if err != nil || len(char) != 4 {
		return dst, false
	}
	back, ok := m.lookUp(char)
	return append(dst, char...), ok && back == r
}
