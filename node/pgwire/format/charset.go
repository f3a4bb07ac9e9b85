package format

import (
	"strings"
	"unicode"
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

func (t codePage) encode(dst []byte, r rune) ([]byte, bool) {
	dst, ok := t.singleByte.encode(dst, r)
	return dst, ok && r >= 0xa0
}

func (t codePage) decode(char []byte) (rune, bool) {
	r, ok := t.singleByte.decode(char)
	return r, ok && r >= 0xa0
}

// charsets has the encodings under all their names, as cleanName writes them.
var charsets = func() map[string]*Charset {
	all := map[string]*Charset{"": nil, "utf8": nil, "unicode": nil, "sqlascii": nil}
	for c, aliases := range map[*Charset]string{
		{"ISO_8859_5", singleByte{charmap.ISO8859_5}}:          "",
		{"ISO_8859_6", singleByte{charmap.ISO8859_6}}:          "",
		{"ISO_8859_7", singleByte{charmap.ISO8859_7}}:          "",
		{"ISO_8859_8", singleByte{charmap.ISO8859_8}}:          "",
		{"LATIN1", singleByte{charmap.ISO8859_1}}:              "iso88591",
		{"LATIN2", singleByte{charmap.ISO8859_2}}:              "iso88592",
		{"LATIN3", singleByte{charmap.ISO8859_3}}:              "iso88593",
		{"LATIN4", singleByte{charmap.ISO8859_4}}:              "iso88594",
		{"LATIN5", singleByte{charmap.ISO8859_9}}:              "iso88599",
		{"LATIN6", singleByte{charmap.ISO8859_10}}:             "iso885910",
		{"LATIN7", singleByte{charmap.ISO8859_13}}:             "iso885913",
		{"LATIN8", singleByte{charmap.ISO8859_14}}:             "iso885914",
		{"LATIN9", singleByte{charmap.ISO8859_15}}:             "iso885915",
		{"LATIN10", singleByte{charmap.ISO8859_16}}:            "iso885916",
		{"KOI8R", singleByte{charmap.KOI8R}}:                   "koi8",
		{"KOI8U", singleByte{charmap.KOI8U}}:                   "",
		{"WIN866", codePage{singleByte{charmap.CodePage866}}}:  "windows866 alt",
		{"WIN874", codePage{singleByte{charmap.Windows874}}}:   "windows874",
		{"WIN1250", codePage{singleByte{charmap.Windows1250}}}: "windows1250",
		{"WIN1251", codePage{singleByte{charmap.Windows1251}}}: "windows1251 win",
		{"WIN1252", codePage{singleByte{charmap.Windows1252}}}: "windows1252",
		{"WIN1253", codePage{singleByte{charmap.Windows1253}}}: "windows1253",
		{"WIN1254", codePage{singleByte{charmap.Windows1254}}}: "windows1254",
		{"WIN1255", codePage{singleByte{charmap.Windows1255}}}: "windows1255",
		{"WIN1256", codePage{singleByte{charmap.Windows1256}}}: "windows1256",
		{"WIN1257", codePage{singleByte{charmap.Windows1257}}}: "windows1257",
		{"WIN1258", codePage{singleByte{charmap.Windows1258}}}: "windows1258 abc tcvn tcvn5712 vscii",
		{"GBK", gbk}:         "win936 windows936",
		{"GB18030", gb18030}: "",
		{"EUC_CN", eucCN}:    "",
		{"BIG5", big5}:       "win950 windows950",
		{"SJIS", shiftJIS}:   "shiftjis mskanji win932 windows932",
		{"EUC_JP", eucJP}:    "",
		{"EUC_KR", eucKR}:    "",
		{"UHC", uhc}:         "win949 windows949",
	} {
		for _, name := range append(strings.Fields(aliases), cleanName(c.name)) {
			all[name] = c
		}
	}
	return all
}()

// FindCharset looks up an encoding by name, ignoring case and punctuation.
func FindCharset(name string) (c *Charset, ok bool) {
	c, ok = charsets[cleanName(name)]
	return c, ok
}

func cleanName(name string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// UnknownCharset returns the error for a name that FindCharset does not find. invalid is the
// message if PostgreSQL does not know the name either.
func UnknownCharset(name, invalid string) *Error {
	err := Errorf(stateBadParameter, "%s", invalid)
	switch cleanName(name) {
	case "euctw", "eucjis2004", "shiftjis2004", "johab", "muleinternal":
		err = Errorf(stateUnsupported, "the encoding %s is not supported", strings.ToUpper(name))
	}
	err.Hint = "Use UTF8, LATIN1 to LATIN10, ISO_8859_5 to ISO_8859_8, WIN1250 to WIN1258, " +
		"WIN866, WIN874, KOI8R, KOI8U, GBK, GB18030, EUC_CN, BIG5, SJIS, EUC_JP, EUC_KR or UHC."
	return err
}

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
