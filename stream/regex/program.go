package regex

import (
	"slices"
	"strings"
	"unicode/utf8"

	"weir/stream/value"
)

// Limits of patterns.
const (
	MaxPattern = 1024      // bytes (54000 beyond)
	MaxProgram = 10_000    // instructions (54000 beyond)
	MaxSteps   = 1_500_000 // of one call: instructions visited (54000 beyond)
)

var (
	errPattern = value.Errorf(value.StateTooLarge,
		"a regular expression is longer than %d bytes", MaxPattern)
	errProgram = value.Errorf(value.StateTooLarge, "a regular expression is too complex")
	errSteps   = value.Errorf(value.StateTooLarge, "a regular expression takes too long to match")
)

// instruction of a program.
type instruction struct {
	code   code
	x, y   int32 // targets of split, jump
	assert assertion
	set    *class
}

type code uint8

const (
	codeSet    code = iota // a character of set, then the next instruction
	codeSplit              // x and y
	codeJump               // x
	codeAssert             // if the place fits the next instruction
)

// Regexp is a compiled pattern. It is immutable and may be used by several goroutines.
type Regexp struct {
	root         *node
	prog         []instruction // root, then the bodies of looks
	looks        []look
	groups       int
	unicode      bool      // see CompileUnicode
	literal      string    // that the whole pattern is; "" if it is more or empty
	first        *class    // the characters that a match can start with; nil: any place
	starts       [256]bool // the bytes with which one of first can start
	few          string    // first, if it has no more than fewMost characters of ASCII
	strides      []stride  // nil: it is not straight
	straightUpTo int       // places of a text, up to which the general search cannot run out of steps
}

// Groups returns the number of capturing parentheses.
func (re *Regexp) Groups() int { return re.groups }

// Compile reads a pattern under flags: those of PostgreSQL's embedded options. Errors: 2201B for
// a malformed pattern, 22023 for an unknown flag, 0A000 for back-references and look-around,
// 54000 and 54001 beyond the limits.
func Compile(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern}, flags)
}

// CompileUnicode is Compile with the character classes and the case mapping of Unicode.
func CompileUnicode(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern, unicode: true}, flags)
}

// CompileExtended is Compile with lookahead and lookbehind, which protocol version 4 has added.
func CompileExtended(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern, lookaround: true}, flags)
}

// CompileUnicodeExtended is CompileUnicode with lookahead and lookbehind.
func CompileUnicodeExtended(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern, unicode: true, lookaround: true}, flags)
}

// CompileBalanced is CompileUnicodeExtended, but rejects an unmatched closing parenthesis.
func CompileBalanced(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern, unicode: true, lookaround: true, balanced: true}, flags)
}

// CompileBalancedASCII is CompileBalanced with the classes and the case mapping of Compile.
func CompileBalancedASCII(pattern, flags string) (*Regexp, *value.Error) {
	return compilePattern(&parser{s: pattern, lookaround: true, balanced: true}, flags)
}

// IsBalanced reports whether a pattern is known to have no unmatched closing parenthesis, under any
// flags. It takes time in proportion to the pattern's length.
func IsBalanced(pattern string) bool {
	if !strings.Contains(pattern, ")") {
		return true
	}
	p := &parser{s: pattern, lookaround: true, balanced: true}
	if len(pattern) > MaxPattern || strings.Contains(pattern, "#") { // the flag x makes a comment
		return false
	}
	p.parse()
	return p.err == nil
}

func compilePattern(p *parser, flags string) (*Regexp, *value.Error) {
	for i, r := range flags {
		if r >= utf8.RuneSelf || !p.o.set(flags[i]) {
			return nil, value.Errorf(value.StateBadParameter,
				"invalid regular expression option: %q", string(r))
		}
	}
	if len(p.s) > MaxPattern {
		return nil, errPattern
	}
	root := p.parse()
	if p.err != nil {
		return nil, p.err
	}
	re := &Regexp{root: root, groups: p.groups, unicode: p.unicode, looks: p.looks}
	if !re.compile(root) {
		return nil, errProgram
	}
	for _, l := range re.looks {
		if !re.compile(l.body) {
			return nil, errProgram
		}
	}
	re.literal = literalOf(root)
	re.first = re.firstOf()
	for c := 0; c < len(re.starts) && re.first != nil; c++ {
		if c < utf8.RuneSelf {
			re.starts[c] = re.first.has(rune(c))
		} else {
			re.starts[c] = len(re.first.ranges) > 0
		}
	}
	if re.first != nil {
		re.few = re.first.few()
	}
	re.strides, re.straightUpTo = onePassStrides(root), MaxSteps/8/(len(re.prog)+1)/(len(re.prog)+1)
	return re, nil
}

func (re *Regexp) emit(i instruction) int {
	re.prog = append(re.prog, i)
	return len(re.prog) - 1
}

// compile writes n at the end of the program: it is entered at n.lo and left at n.hi. It reports
// whether the program stays within MaxProgram. A part that is shared keeps the last of its places,
// which is the one among the groups.
func (re *Regexp) compile(n *node) bool {
	if n.compiled {
		lo := len(re.prog)
		ok := re.again(n)
		n.lo, n.hi = lo, len(re.prog)
		return ok
	}
	n.lo, n.compiled = len(re.prog), true
	ok := len(re.prog) <= MaxProgram
	switch n.op {
	case opSet:
		re.emit(instruction{code: codeSet, set: &n.set})
	case opAssert:
		re.emit(instruction{code: codeAssert, assert: n.assert})
	case opConcat, opGroup:
		for _, s := range n.subs {
			ok = ok && re.compile(s)
		}
	case opAlt:
		var ends []int
		for i, s := range n.subs {
			if i == len(n.subs)-1 {
				ok = ok && re.compile(s)
				break
			}
			split := re.emit(instruction{code: codeSplit})
			ok = ok && re.compile(s)
			ends = append(ends, re.emit(instruction{code: codeJump}))
			re.prog[split].x, re.prog[split].y = int32(split+1), int32(len(re.prog))
		}
		for _, e := range ends {
			re.prog[e].x = int32(len(re.prog))
		}
	case opRepeat:
		ok = re.compileRepeat(n)
	}
	n.hi = len(re.prog)
	return ok && len(re.prog) <= MaxProgram
}

// compileRepeat writes the rounds out; sub keeps the place of the first.
func (re *Regexp) compileRepeat(n *node) bool {
	sub := n.subs[0]
	for i := range n.min {
		if !re.compileRound(sub, i) {
			return false
		}
	}
	if n.max == unlimited {
		split := re.emit(instruction{code: codeSplit})
		if !re.compileRound(sub, n.min) {
			return false
		}
		re.emit(instruction{code: codeJump, x: int32(split)})
		re.prog[split].x, re.prog[split].y = int32(split+1), int32(len(re.prog))
		return true
	}
	var splits []int
	for i := n.min; i < n.max; i++ {
		splits = append(splits, re.emit(instruction{code: codeSplit}))
		if !re.compileRound(sub, i) {
			return false
		}
	}
	for _, s := range splits {
		re.prog[s].x, re.prog[s].y = int32(s+1), int32(len(re.prog))
	}
	return true
}

func (re *Regexp) compileRound(sub *node, round int) bool {
	if round == 0 {
		return re.compile(sub)
	}
	return re.again(sub)
}

// again copies the instructions of a part that is compiled to the end of the program.
func (re *Regexp) again(n *node) bool {
	if len(re.prog)+n.hi-n.lo > MaxProgram {
		return false
	}
	shift := int32(len(re.prog) - n.lo)
	for _, i := range re.prog[n.lo:n.hi] {
		if i.code == codeSplit {
			i.y += shift
		}
		if i.code == codeSplit || i.code == codeJump {
			i.x += shift
		}
		re.emit(i)
	}
	return true
}

// literalOf returns the text that is all that n matches, "" if there is more.
func literalOf(n *node) string {
	var b strings.Builder
	subs := []*node{n}
	if n.op == opConcat {
		subs = n.subs
	}
	for _, s := range subs {
		if s.op != opSet || len(s.set.ranges) > 0 {
			return ""
		}
		r := slices.IndexFunc(asciiRunes, s.set.has)
		if r < 0 {
			return ""
		}
		s.set.remove(rune(r))
		alone := s.set.ascii == [2]uint64{}
		s.set.add(rune(r), rune(r))
		if !alone {
			return ""
		}
		b.WriteByte(byte(r))
	}
	return b.String()
}

var asciiRunes = func() (rs []rune) {
	for r := range rune(utf8.RuneSelf) {
		rs = append(rs, r)
	}
	return rs
}()

// firstOf collects the characters that matches start with.
func (re *Regexp) firstOf() *class {
	var c class
	seen := make([]bool, len(re.prog)+1)
	stack, wide := []int{0}, map[*class]bool{} // rounds of a repetition share their sets
	for len(stack) > 0 {
		pc := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if pc == re.root.hi {
			return nil // a match may be empty
		}
		if seen[pc] {
			continue
		}
		seen[pc] = true
		switch i := re.prog[pc]; i.code {
		case codeSet:
			if len(i.set.ranges) == 0 {
				c.addClass(*i.set)
			} else if !wide[i.set] {
				wide[i.set] = true
				c.addClass(*i.set)
			}
		case codeSplit:
			stack = append(stack, int(i.x), int(i.y))
		case codeJump:
			stack = append(stack, int(i.x))
		case codeAssert:
			stack = append(stack, pc+1)
		}
	}
	c.settle()
	return &c
}
