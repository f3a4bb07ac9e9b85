package flink

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/regex"
	"weir/stream/value"
)

// Java takes the first alternative that matches, where PostgreSQL takes the longest, so package
// regex would extract other substrings. This file compiles Java's syntax, without
// back-references, possessive quantifiers and Unicode properties, for the matcher in regexp.go.

type opcode uint8

const (
	opClass  opcode = iota // consume a character of the class
	opSplit                // continue at x, and with lower priority at y
	opJump                 // continue at x
	opSave                 // record the position: x is twice the group, plus 1 at its end
	opAssert               // x is one of ^, $, z, b and B
	opLook                 // program.looks[x] holds
)

// instruction is a step of a program. Targets are relative, so fragments can be concatenated.
type instruction struct {
	op    opcode
	x, y  int
	class *class
}

// class is a set of characters.
type class struct {
	ranges  [][2]rune
	negated bool
}

// fragment is the program of a subexpression.
type fragment struct {
	code     []instruction
	nullable bool // it can match the empty string
}

type compiler struct {
	rest   string
	groups int
	fold   bool // (?i), which in Java concerns only ASCII
	work   int  // instructions copied
	err    *value.Error

	lookaround bool   // it is allowed
	looks      []look // inner ones first
	reversed   bool   // sequences are emitted from right to left, for a lookahead
}

// CheckRegexp returns the error that regexp_extract raises for a pattern, if any, and the steps
// that it took to find out.
func CheckRegexp(pattern string, lookaround bool) (steps int, err *value.Error) {
	p := compile(pattern, lookaround)
	return p.work, p.err
}

// program is a compiled pattern, or the reason why there is none.
type program struct {
	code  []instruction
	looks []look
	work  int // the steps of compiling it
	err   *value.Error
}

func compile(pattern string, lookaround bool) *program {
	if len(pattern) > regex.MaxPattern {
		return &program{err: value.Errorf(value.StateTooLarge,
			"a regular expression can have at most %d bytes", regex.MaxPattern)}
	}
	c := &compiler{work: 4 * len(pattern), lookaround: lookaround}
	c.rest, c.fold = strings.CutPrefix(pattern, "(?i)")
	f := c.capture(0)
	if c.rest != "" {
		c.invalid("unmatched )")
	}
	return &program{code: f.code, looks: c.looks, work: c.work, err: c.err}
}

func (c *compiler) fail(err *value.Error) {
	if c.rest = ""; c.err == nil {
		c.err = err
	}
}

func (c *compiler) invalid(why string) {
	c.fail(value.Errorf("2201B", "invalid regular expression: %s", why))
}

func (c *compiler) unsupported(what string) {
	c.fail(value.Errorf(value.StateUnsupported, "%s in a regular expression is not supported", what).
		WithHint("Write the pattern without it, or use regexp_match, which has PostgreSQL's syntax."))
}

func (c *compiler) take(prefix string) (ok bool) {
	c.rest, ok = strings.CutPrefix(c.rest, prefix)
	return ok
}

func (c *compiler) next() rune {
	if c.rest == "" {
		c.invalid("unexpected end")
	}
	r, n := utf8.DecodeRuneInString(c.rest)
	c.rest = c.rest[n:]
	return r
}

// emit appends instructions to a fragment, within the limits.
func (c *compiler) emit(f *fragment, code ...instruction) {
	if c.work += len(code); len(f.code)+len(code) > regex.MaxProgram || c.work > regex.MaxSteps {
		c.fail(value.Errorf(value.StateTooLarge,
			"a regular expression can have at most %d instructions", regex.MaxProgram))
	}
	if c.err == nil {
		f.code = append(f.code, code...)
	}
}

// capture compiles alternatives as the group with the given number.
func (c *compiler) capture(group int) (f fragment) {
	inner := c.alternatives()
	f.nullable = inner.nullable
	c.emit(&f, instruction{op: opSave, x: 2 * group})
	c.emit(&f, inner.code...)
	c.emit(&f, instruction{op: opSave, x: 2*group + 1})
	return f
}

func (c *compiler) alternatives() (f fragment) {
	first := fragment{nullable: true}
	for c.rest != "" && c.rest[0] != '|' && c.rest[0] != ')' {
		part := c.quantified(c.atom())
		if c.reversed {
			first, part = part, first
		}
		c.emit(&first, part.code...)
		first.nullable = first.nullable && part.nullable
	}
	if !c.take("|") {
		return first
	}
	others := c.alternatives()
	f.nullable = first.nullable || others.nullable
	c.emit(&f, instruction{op: opSplit, x: 1, y: len(first.code) + 2})
	c.emit(&f, first.code...)
	c.emit(&f, instruction{op: opJump, x: len(others.code) + 1})
	c.emit(&f, others.code...)
	return f
}

// bounds reads a quantifier. most is -1 if there is no upper bound.
func (c *compiler) bounds() (least, most int, ok bool) {
	switch {
	case c.take("*"):
		return 0, -1, true
	case c.take("+"):
		return 1, -1, true
	case c.take("?"):
		return 0, 1, true
	case !c.take("{"):
		return 0, 0, false
	}
	list, rest, closed := strings.Cut(c.rest, "}")
	from, to, isRange := strings.Cut(list, ",")
	if !isRange || to == "" {
		to = from
	}
	lo, errLo := strconv.ParseUint(from, 10, 16)
	hi, errHi := strconv.ParseUint(to, 10, 16)
	if c.rest = rest; !closed || errLo != nil || errHi != nil || hi < lo {
		c.invalid("invalid repetition count")
		return 0, 0, false
	}
	if strings.HasSuffix(list, ",") {
		return int(lo), -1, true
	}
	return int(lo), int(hi), true
}

func (c *compiler) quantified(body fragment) (f fragment) {
	least, most, ok := c.bounds()
	if !ok {
		return body
	}
	lazy, n := c.take("?"), len(body.code)
	if c.take("+") {
		c.unsupported("a possessive quantifier")
	} else if body.nullable && most != 1 { // Java has rules of its own for empty iterations
		c.unsupported("repeating a part that can match the empty string")
	}
	split := func(skip int) instruction {
		if lazy {
			return instruction{op: opSplit, x: skip, y: 1}
		}
		return instruction{op: opSplit, x: 1, y: skip}
	}
	f.nullable = least == 0 || body.nullable
	for i := 0; i < max(least, most) && c.err == nil; i++ {
		if i >= least {
			c.emit(&f, split((most-i)*(n+1)))
		}
		c.emit(&f, body.code...)
	}
	if most < 0 {
		c.emit(&f, split(n+2))
		c.emit(&f, body.code...)
		c.emit(&f, instruction{op: opJump, x: -n - 1})
	}
	return f
}

func (c *compiler) atom() fragment {
	for _, a := range [...][2]string{
		{"^", "^"}, {`\A`, "^"}, {"$", "$"}, {`\Z`, "$"}, {`\z`, "z"}, {`\b`, "b"}, {`\B`, "B"},
	} {
		if c.take(a[0]) {
			return fragment{[]instruction{{op: opAssert, x: int(a[1][0])}}, true}
		}
	}
	set := &class{}
	switch {
	case c.take("("):
		return c.group()
	case c.take("."):
		set = &class{[][2]rune{{'\n', '\n'}, {'\r', '\r'}, {0x85, 0x85}, {0x2028, 0x2029}}, true}
	case c.take("["):
		set = c.bracket()
	case strings.IndexByte("*+?{", c.rest[0]) >= 0:
		c.invalid("a quantifier has nothing to repeat")
	default:
		set.ranges = c.folded(c.member())
	}
	return fragment{code: []instruction{{op: opClass, class: set}}}
}

// group compiles what follows an opening parenthesis.
func (c *compiler) group() (f fragment) {
	start := c.rest
	named := len(c.rest) > 2 && strings.HasPrefix(c.rest, "?<") && isLetter(rune(c.rest[2]))
	switch {
	case c.take("?:"):
		f = c.alternatives()
	case c.lookaround && (c.take("?=") || c.take("?!")):
		f = c.look(look{ahead: true, negated: start[1] == '!'})
	case c.lookaround && (c.take("?<=") || c.take("?<!")):
		f = c.look(look{negated: start[2] == '!'})
	case named:
		_, c.rest, _ = strings.Cut(c.rest, ">")
		fallthrough
	case !strings.HasPrefix(c.rest, "?"):
		c.groups++
		f = c.capture(c.groups)
	case c.lookaround:
		c.unsupported("an atomic group, or a flag other than a leading (?i)")
	default:
		c.unsupported("look-around, an atomic group, or a flag other than a leading (?i)")
	}
	if !c.take(")") {
		c.invalid("unmatched (")
	}
	return f
}

// bracket compiles what follows an opening bracket.
func (c *compiler) bracket() *class {
	set := &class{negated: c.take("^")}
	for c.err == nil && (set.ranges == nil || !c.take("]")) {
		if strings.HasPrefix(c.rest, "[") || strings.HasPrefix(c.rest, "&&") {
			c.unsupported("a nested character class")
		}
		ranges := c.member()
		if len(ranges) == 1 && ranges[0][0] == ranges[0][1] && !strings.HasPrefix(c.rest, "-]") &&
			!strings.HasPrefix(c.rest, "-[") && c.take("-") {
			last := c.member()
			if len(last) != 1 || last[0][0] != last[0][1] || last[0][0] < ranges[0][0] {
				c.invalid("invalid character range")
				break
			}
			ranges[0][1] = last[0][0]
		}
		set.ranges = append(set.ranges, c.folded(ranges)...)
	}
	return set
}

// member reads a character or an escape, and returns the characters that it stands for.
func (c *compiler) member() [][2]rune {
	r := c.next()
	if r != '\\' {
		return [][2]rune{{r, r}}
	}
	var ranges [][2]rune
	switch r = c.next(); r {
	case 'd', 'D':
		ranges = [][2]rune{{'0', '9'}}
	case 's', 'S':
		ranges = [][2]rune{{'\t', '\r'}, {' ', ' '}}
	case 'w', 'W':
		ranges = [][2]rune{{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}}
	case 't', 'n', 'f', 'r':
		r = rune("\t\n\f\r"[strings.IndexRune("tnfr", r)])
		return [][2]rune{{r, r}}
	default:
		if isLetter(r) || '0' <= r && r <= '9' {
			c.unsupported(`\` + string(r))
		}
		return [][2]rune{{r, r}}
	}
	if r >= 'a' {
		return ranges
	}
	others := [][2]rune{{0, utf8.MaxRune}}
	for i, in := range ranges {
		others[i][1] = in[0] - 1
		others = append(others, [2]rune{in[1] + 1, utf8.MaxRune})
	}
	return others
}

// folded adds the other case of the ASCII letters in ranges, under (?i).
func (c *compiler) folded(ranges [][2]rune) [][2]rune {
	for _, in := range slices.Clone(ranges) {
		for _, a := range [...]rune{'A', 'a'} {
			if lo, hi := max(in[0], a), min(in[1], a+25); c.fold && lo <= hi {
				ranges = append(ranges, [2]rune{lo ^ 0x20, hi ^ 0x20})
			}
		}
	}
	return ranges
}

func isLetter(r rune) bool { return 'a' <= r|0x20 && r|0x20 <= 'z' }
