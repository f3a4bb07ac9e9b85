package format

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"weir/stream/value"
)

// This file converts between UTF-8 and the other encodings that PostgreSQL supports. A character
// without an equivalent is an error, as in PostgreSQL, and is never replaced.

const (
	stateBadBytes    = "22021" // character_not_in_repertoire
	stateNoCharacter = "22P05" // untranslatable_character
)

// Charset is an encoding that extends ASCII. A nil *Charset means UTF-8.
type Charset struct {
	name  string // as PostgreSQL prints it
	table codeTable
}

// Name returns the name that PostgreSQL prints.
func (c *Charset) Name() string { return c.name }

// codeTable converts the characters outside ASCII.
type codeTable interface {
	// size returns the length of the character that text starts with, which may exceed len(text).
	size(text []byte) int
	wellFormed(char []byte) bool
	decode(char []byte) (r rune, ok bool)
	encode(dst []byte, r rune) (out []byte, ok bool)
}

type singleByte struct{ *charmap.Charmap }

func (singleByte) size([]byte) int        { return 1 }
func (singleByte) wellFormed([]byte) bool { return true }

func (t singleByte) decode(char []byte) (rune, bool) {
	r := t.DecodeByte(char[0])
	return r, r != utf8.RuneError
}

func (t singleByte) encode(dst []byte, r rune) ([]byte, bool) {
	b, ok := t.EncodeRune(r)
	return append(dst, b), ok
}

// codePage is a single-byte encoding of Windows. The library follows web browsers, which decode the
// bytes that Windows leaves undefined as control characters.
type codePage struct{ singleByte }

func (t codePage) decode(char []byte) (rune, bool) {
	r, ok := t.singleByte.decode(char)
	return r, ok && r >= 0xa0
}

var charsets = map[string]*Charset{
	"": nil, "utf8": nil, "unicode": nil, "sqlascii": nil,
	"iso88595":    {"ISO_8859_5", singleByte{charmap.ISO8859_5}},
	"iso88596":    {"ISO_8859_6", singleByte{charmap.ISO8859_6}},
	"iso88597":    {"ISO_8859_7", singleByte{charmap.ISO8859_7}},
	"iso88598":    {"ISO_8859_8", singleByte{charmap.ISO8859_8}},
	"iso88591":    {"LATIN1", singleByte{charmap.ISO8859_1}},
	"latin1":      {"LATIN1", singleByte{charmap.ISO8859_1}},
	"iso88592":    {"LATIN2", singleByte{charmap.ISO8859_2}},
	"latin2":      {"LATIN2", singleByte{charmap.ISO8859_2}},
	"latin3":      {"LATIN3", singleByte{charmap.ISO8859_3}},
	"latin4":      {"LATIN4", singleByte{charmap.ISO8859_4}},
	"iso88599":    {"LATIN5", singleByte{charmap.ISO8859_9}},
	"latin5":      {"LATIN5", singleByte{charmap.ISO8859_9}},
	"latin6":      {"LATIN6", singleByte{charmap.ISO8859_10}},
	"latin7":      {"LATIN7", singleByte{charmap.ISO8859_13}},
	"latin8":      {"LATIN8", singleByte{charmap.ISO8859_14}},
	"iso885915":   {"LATIN9", singleByte{charmap.ISO8859_15}},
	"latin9":      {"LATIN9", singleByte{charmap.ISO8859_15}},
	"latin10":     {"LATIN10", singleByte{charmap.ISO8859_16}},
	"koi8r":       {"KOI8R", singleByte{charmap.KOI8R}},
	"koi8u":       {"KOI8U", singleByte{charmap.KOI8U}},
	"win866":      {"WIN866", codePage{singleByte{charmap.CodePage866}}},
	"win874":      {"WIN874", codePage{singleByte{charmap.Windows874}}},
	"win1250":     {"WIN1250", codePage{singleByte{charmap.Windows1250}}},
	"windows1250": {"WIN1250", codePage{singleByte{charmap.Windows1250}}},
	"win1251":     {"WIN1251", codePage{singleByte{charmap.Windows1251}}},
	"windows1251": {"WIN1251", codePage{singleByte{charmap.Windows1251}}},
	"win1252":     {"WIN1252", codePage{singleByte{charmap.Windows1252}}},
	"windows1252": {"WIN1252", codePage{singleByte{charmap.Windows1252}}},
	"win1253":     {"WIN1253", codePage{singleByte{charmap.Windows1253}}},
	"win1254":     {"WIN1254", codePage{singleByte{charmap.Windows1254}}},
	"win1255":     {"WIN1255", codePage{singleByte{charmap.Windows1255}}},
	"win1256":     {"WIN1256", codePage{singleByte{charmap.Windows1256}}},
	"win1257":     {"WIN1257", codePage{singleByte{charmap.Windows1257}}},
	"win1258":     {"WIN1258", codePage{singleByte{charmap.Windows1258}}},
	"gbk":         {"GBK", gbk},
	"win936":      {"GBK", gbk},
	"windows936":  {"GBK", gbk},
	"gb18030":     {"GB18030", gb18030},
	"euccn":       {"EUC_CN", eucCN},
	"big5":        {"BIG5", big5},
	"win950":      {"BIG5", big5},
	"windows950":  {"BIG5", big5},
	"sjis":        {"SJIS", shiftJIS},
	"shiftjis":    {"SJIS", shiftJIS},
	"mskanji":     {"SJIS", shiftJIS},
	"win932":      {"SJIS", shiftJIS},
	"windows932":  {"SJIS", shiftJIS},
	"eucjp":       {"EUC_JP", eucJP},
	"euckr":       {"EUC_KR", eucKR},
	"uhc":         {"UHC", uhc},
	"win949":      {"UHC", uhc},
	"windows949":  {"UHC", uhc},
}

// FindCharset looks up an encoding by name, ignoring case, spaces, hyphens and underscores.
func FindCharset(name string) (c *Charset, ok bool) {
	c, ok = charsets[nameSeparators.Replace(strings.ToLower(name))]
	return c, ok
}

var nameSeparators = strings.NewReplacer("-", "", "_", "", " ", "")

// Decode converts text to UTF-8. Unless last is set, the text may end inside a character, whose
// bytes are then returned as rest. With an error, out is the text before the invalid character.
func (c *Charset) Decode(text []byte, last bool) (out, rest []byte, err *value.Error) {
	if c == nil {
		return text, nil, nil
	}
	out = make([]byte, 0, len(text)+len(text)/2)
	for len(text) > 0 {
		if text[0] < utf8.RuneSelf {
			out, text = append(out, text[0]), text[1:]
			continue
		}
		n := c.table.size(text)
		if n > len(text) && !last {
			break
		}
		if n > len(text) || !c.table.wellFormed(text[:n]) {
			return out, nil, value.Errorf(stateBadBytes, `invalid byte sequence for encoding "%s": % #x`,
				c.name, text[:min(n, len(text))])
		}
		r, ok := c.table.decode(text[:n])
		if !ok {
			return out, nil, noEquivalent(text[:n], c.name, "UTF8")
		}
		out, text = utf8.AppendRune(out, r), text[n:]
	}
	return out, text, nil
}

// Encode converts UTF-8 text to the encoding and appends it to dst.
func (c *Charset) Encode(dst, text []byte) ([]byte, *value.Error) {
	if c == nil {
		return append(dst, text...), nil
	}
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		ok := r < utf8.RuneSelf
		if ok {
			dst = append(dst, text[0])
		} else if dst, ok = c.table.encode(dst, r); !ok {
			return nil, noEquivalent(text[:n], "UTF8", c.name)
		}
		text = text[n:]
	}
	return dst, nil
}

func noEquivalent(char []byte, from, to string) *value.Error {
	return value.Errorf(stateNoCharacter,
		`character with byte sequence % #x in encoding "%s" has no equivalent in encoding "%s"`,
		char, from, to)
}
