package regex

import (
	"unicode/utf8"

	"weir/stream/ctype"
)

// unicodeSet is the non-ASCII part of a character class that depends on the Unicode tables. The
// tables are consulted during matching, because expanding them into ranges would make each \w
// hundreds of times more expensive to compile than its length suggests.
type unicodeSet struct {
	listed  class         // characters that are listed explicitly
	folded  class         // characters whose other cases are members
	named   ctype.Class   // named classes that are included
	outside []ctype.Class // named classes whose complements are included: \W, \S
	negated bool
}

func (u *unicodeSet) has(r rune) bool {
	in := ctype.Is(r, u.named) || u.listed.has(r)
	for _, c := range u.outside {
		in = in || !ctype.Is(r, c)
	}
	if !in && len(u.folded.ranges) > 0 {
		lower, upper := ctype.ToLower(r), ctype.ToUpper(r)
		in = ctype.ToUpper(lower) == r && u.folded.has(lower) ||
			ctype.ToLower(upper) == r && u.folded.has(upper)
	}
	return in != u.negated
}

// beyondASCII returns the ranges of a class that has a unicodeSet. They are only a superset of its
// members, which is all that the optimisations need.
func beyondASCII() []span { return []span{{utf8.RuneSelf, utf8.MaxRune}} }

// tables returns the unicodeSet of a class under construction, creating it if necessary.
func (c *class) tables() *unicodeSet {
	if c.unicode == nil {
		c.unicode = &unicodeSet{}
	}
	return c.unicode
}

// addTables adds the non-ASCII members of a named class.
func (c *class) addTables(named *unicodeSet) {
	u := c.tables()
	if !named.negated {
		u.named |= named.named
		return
	}
	for _, have := range u.outside {
		if have == named.named {
			return
		}
	}
	u.outside = append(u.outside, named.named)
}

// addCases adds the lower-case and upper-case forms of a character, like allcases in PostgreSQL's
// regc_locale.c. A title-case letter is neither of these.
func (c *class) addCases(r rune) {
	for _, r := range [...]rune{ctype.ToLower(r), ctype.ToUpper(r)} {
		c.add(r, r)
	}
}

// addFoldedRange adds a range of characters together with their other cases.
func (c *class) addFoldedRange(lo, hi rune) {
	var part class
	part.add(lo, hi)
	part.fold()
	if c.addClass(part); hi < utf8.RuneSelf {
		return
	}
	c.tables().folded.add(lo, hi)
	for _, r := range ctype.OneWay {
		if r >= lo && r <= hi {
			c.addCases(r)
		}
	}
}

// seal moves the normalised ranges of a class into its unicodeSet, if it has one.
func (c *class) seal() {
	if u := c.unicode; u != nil {
		u.folded.settle()
		u.listed.ranges, c.ranges = c.ranges, beyondASCII()
	}
}

var unicodeClasses = map[string]ctype.Class{
	"alpha": ctype.Alpha, "upper": ctype.Upper, "lower": ctype.Lower, "alnum": ctype.Alnum,
	"word": ctype.Alnum, "punct": ctype.Punct, "space": ctype.Space, "graph": ctype.Graph,
	"print": ctype.Print,
}

// namedClass returns the class [:name:]. As in PostgreSQL, digit, xdigit and blank contain only
// ASCII characters.
func (p *parser) namedClass(name string) (class, bool) {
	if p.unicode && p.o.fold && (name == "upper" || name == "lower") {
		name = "alpha"
	}
	c, ok := asciiClass(name)
	switch named := unicodeClasses[name]; {
	case !p.unicode:
	case name == "cntrl":
		c.add(0x80, 0x9F)
	case named != 0:
		c.tables().named = named
		c.seal()
	}
	return c, ok
}

// wordAround reports whether the characters before and after pos are word characters.
func (m *Matcher) wordAround(pos int) (before, after bool) {
	if !m.re.unicode {
		return pos > 0 && isWord(m.text[pos-1]), pos < len(m.text) && isWord(m.text[pos])
	}
	// At either end of the text, decoding yields U+FFFD, which is not a letter.
	last, _ := utf8.DecodeLastRuneInString(m.text[:pos])
	next, _ := utf8.DecodeRuneInString(m.text[pos:])
	return last == '_' || ctype.Is(last, ctype.Alnum), next == '_' || ctype.Is(next, ctype.Alnum)
}

// atUnicodeSpace reports whether the next character of the pattern is Unicode white space.
func (p *parser) atUnicodeSpace() bool {
	r, _ := utf8.DecodeRuneInString(p.s[p.pos:])
	return p.unicode && ctype.Is(r, ctype.Space)
}
