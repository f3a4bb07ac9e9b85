package collation

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/collate"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"

	"weir/stream/fn/texts"
)

func init() { texts.RegisterCollations(Open) }

// Languages lists the languages that have a collation. "und" is the language-neutral order.
var Languages = strings.Fields(`und bg ca cs de de-u-co-phonebk el en es fi fr he hr hu id is it
	ja ko lt nl pl pt ro ru sk sl sv tr uk vi zh`)

// firstScripts maps each language whose script sorts before Latin to the first and last letter of
// that script.
var firstScripts = map[string][2]string{
	"bg": {"а", "Ӏ"}, "ru": {"а", "Ӏ"}, "uk": {"а", "Ӏ"}, "el": {"α", "ϸ"}, "he": {"א", "ת"},
	"ko": {"ᄀ", "ᇿ"}, "zh": {string(rune(firstPinyin)), string(rune(firstPinyin + 0xFFFD))},
}

// phonebook rewrites umlauts as German phone books sort them: as ae, oe and ue, with the
// lowest-sorting accent. The library's own phone book rules differ from ICU's when other accents
// are present.
var phonebook = strings.NewReplacer("ä", "a\u0332e", "ö", "o\u0332e", "ü", "u\u0332e",
	"Ä", "A\u0332E", "Ö", "O\u0332E", "Ü", "U\u0332E")

func respellPhonebook(s string) string { return phonebook.Replace(norm.NFC.String(s)) }

type collation struct {
	tag      language.Tag
	collator *collate.Collator
	buffer   collate.Buffer
	// The primary weight of the letter a, and the range of primary weights of the script that sorts
	// before Latin, if any.
	latin, first, last []byte
	hanFirst           bool // Chinese characters sort between that script and Latin
	// respell, if set, replaces the characters that the library would sort incorrectly.
	respell func(string) string
}

// Open returns the collation with a PostgreSQL name such as "de-x-icu", "de-AT-x-icu" or
// "de_DE.utf8". It returns nil if there is none.
func Open(name string) texts.Collation {
	lang, ok := languageOf(name)
	if !ok {
		return nil
	}
	c := &collation{hanFirst: lang == "zh" || lang == "ko"}
	script, reorders := firstScripts[lang]
	switch lang {
	case "de-u-co-phonebk":
		lang, c.respell = "de", respellPhonebook
	case "zh":
		c.respell = respellPinyin
	}
	c.tag = language.MustParse(lang)
	c.collator = collate.New(c.tag)
	c.latin = c.primary("a")
	if reorders {
		c.first, c.last = c.primary(script[0]), c.primary(script[1])
	}
	return c
}

// otherRegions lists the locales whose order differs from that of their language. They are not
// supported.
var otherRegions = []string{"fr-CA", "zh-TW", "zh-HK", "zh-MO"}

// languageOf returns the entry of Languages for a collation name.
func languageOf(name string) (string, bool) {
	tag, icu := strings.CutSuffix(name, "-x-icu")
	if !icu {
		tag = strings.TrimSuffix(strings.TrimSuffix(name, ".utf8"), ".UTF-8")
		if len(tag) != len("de_DE") || tag[2] != '_' {
			return "", false
		}
		tag = tag[:2] + "-" + tag[3:]
	}
	tag, order, special := strings.Cut(strings.Replace(tag, "zh-Hans", "zh", 1), "-u-co-")
	lang, region, regional := strings.Cut(tag, "-")
	if regional && (!isRegion(region) || slices.Contains(otherRegions, tag)) {
		return "", false
	}
	if special && (lang != "zh" || order != "pinyin") {
		lang += "-u-co-" + order
	}
	return lang, slices.Contains(Languages, lang)
}

func isRegion(s string) bool {
	r, err := language.ParseRegion(s)
	return err == nil && r.String() == s
}

// cutWeight splits the first primary weight off a sort key of the library. A weight has two bytes,
// or three if its first bit is set. The result is empty at the end of the primary weights.
func cutWeight(key []byte) (weight, rest []byte) {
	switch {
	case len(key) < 2 || key[0] == 0 && key[1] == 0:
		return nil, key
	case key[0] >= 0x80:
		return key[:3], key[3:]
	}
	return key[:2], key[2:]
}

func (c *collation) primary(letter string) []byte {
	weight, _ := cutWeight(c.collator.KeyFromString(&c.buffer, letter))
	return bytes.Clone(weight)
}

// Key implements texts.Collation.
func (c *collation) Key(s string) []byte {
	if c.respell != nil {
		s = c.respell(s)
	}
	c.buffer.Reset()
	key := c.collator.KeyFromString(&c.buffer, s)
	out := make([]byte, 0, 2*len(key))
	for c.first != nil {
		weight, rest := cutWeight(key)
		if weight == nil {
			break
		}
		out, key = appendEscaped(append(out, c.group(weight)), weight), rest
	}
	return appendEscaped(out, key)
}

// group returns the rank of a weight's script. The order is digits and symbols, the language's own
// script, Chinese characters, and other scripts. The escaped zero that ends the primary weights
// sorts below all ranks.
func (c *collation) group(weight []byte) byte {
	switch {
	case bytes.Compare(weight, c.latin) < 0:
		return 2
	case bytes.Compare(weight, c.first) >= 0 && bytes.Compare(weight, c.last) <= 0:
		return 3
	case c.hanFirst && (weight[0] >= 0x81 && weight[0] <= 0x84 || weight[0] >= 0x96):
		return 4 // implicit weights derived from the code point, and tailored weights
	}
	return 5
}

// appendEscaped appends key in an order-preserving encoding without zero bytes: 0 becomes 1 1, and
// 1 becomes 1 2.
func appendEscaped(dst, key []byte) []byte {
	for _, b := range key {
		if b <= 1 {
			dst, b = append(dst, 1), b+1
		}
		dst = append(dst, b)
	}
	return dst
}

// Lower implements texts.Collation.
func (c *collation) Lower(s string) string { return cases.Lower(c.tag).String(s) }

// Upper implements texts.Collation.
func (c *collation) Upper(s string) string { return cases.Upper(c.tag).String(s) }

// Title implements texts.Collation.
func (c *collation) Title(s string) string { return cases.Title(c.tag).String(s) }
