package pgwire

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"weir/stream/value"
)

// This file converts between UTF-8 and the single-byte encodings that PostgreSQL supports. A
// character without an equivalent causes the same error as in PostgreSQL.

const stateNoCharacter = "22P05" // untranslatable_character

// charset is a single-byte encoding. A nil *charset means UTF-8.
type charset struct {
	name  string // as PostgreSQL prints it
	table *charmap.Charmap
}

var charsets = map[string]*charset{
	"": nil, "utf8": nil, "unicode": nil, "sqlascii": nil,
	"iso88595":    {"ISO_8859_5", charmap.ISO8859_5},
	"iso88596":    {"ISO_8859_6", charmap.ISO8859_6},
	"iso88597":    {"ISO_8859_7", charmap.ISO8859_7},
	"iso88598":    {"ISO_8859_8", charmap.ISO8859_8},
	"iso88591":    {"LATIN1", charmap.ISO8859_1},
	"latin1":      {"LATIN1", charmap.ISO8859_1},
	"iso88592":    {"LATIN2", charmap.ISO8859_2},
	"latin2":      {"LATIN2", charmap.ISO8859_2},
	"latin3":      {"LATIN3", charmap.ISO8859_3},
	"latin4":      {"LATIN4", charmap.ISO8859_4},
	"iso88599":    {"LATIN5", charmap.ISO8859_9},
	"latin5":      {"LATIN5", charmap.ISO8859_9},
	"latin6":      {"LATIN6", charmap.ISO8859_10},
	"latin7":      {"LATIN7", charmap.ISO8859_13},
	"latin8":      {"LATIN8", charmap.ISO8859_14},
	"iso885915":   {"LATIN9", charmap.ISO8859_15},
	"latin9":      {"LATIN9", charmap.ISO8859_15},
	"latin10":     {"LATIN10", charmap.ISO8859_16},
	"koi8r":       {"KOI8R", charmap.KOI8R},
	"koi8u":       {"KOI8U", charmap.KOI8U},
	"win866":      {"WIN866", charmap.CodePage866},
	"win874":      {"WIN874", charmap.Windows874},
	"win1250":     {"WIN1250", charmap.Windows1250},
	"windows1250": {"WIN1250", charmap.Windows1250},
	"win1251":     {"WIN1251", charmap.Windows1251},
	"windows1251": {"WIN1251", charmap.Windows1251},
	"win1252":     {"WIN1252", charmap.Windows1252},
	"windows1252": {"WIN1252", charmap.Windows1252},
	"win1253":     {"WIN1253", charmap.Windows1253},
	"win1254":     {"WIN1254", charmap.Windows1254},
	"win1255":     {"WIN1255", charmap.Windows1255},
	"win1256":     {"WIN1256", charmap.Windows1256},
	"win1257":     {"WIN1257", charmap.Windows1257},
	"win1258":     {"WIN1258", charmap.Windows1258},
}

// find looks up an encoding by name, ignoring case, spaces, hyphens and underscores.
func find(name string) (c *charset, ok bool) {
	clean := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
	c, ok = charsets[clean]
	return c, ok
}

// Decode converts text to UTF-8.
func (c *charset) Decode(text []byte) ([]byte, error) {
	if c == nil {
		return text, nil
	}
	out := make([]byte, 0, len(text)+len(text)/8)
	for _, b := range text {
		r := c.table.DecodeByte(b)
		// The tables follow web browsers, which decode the bytes that Windows leaves undefined as control
		// characters.
		if r == utf8.RuneError || r >= 0x80 && r < 0xa0 && strings.HasPrefix(c.name, "WIN") {
			return nil, value.Errorf(stateNoCharacter, "character with byte sequence 0x%02x in "+
				`encoding "%s" has no equivalent in encoding "UTF8"`, b, c.name)
		}
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}

// Encode converts UTF-8 text to the encoding and appends it to dst.
func (c *charset) Encode(dst, text []byte) ([]byte, error) {
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		b, ok := c.table.EncodeRune(r)
		if !ok {
			return nil, value.Errorf(stateNoCharacter, "character with byte sequence %s in "+
				`encoding "UTF8" has no equivalent in encoding "%s"`,
				fmt.Sprintf("% #x", text[:n]), c.name)
		}
		dst, text = append(dst, b), text[n:]
	}
	return dst, nil
}
