package regex

import (
	"math/bits"
	"slices"
	"unicode/utf8"
)

// A pattern is one-pass if the next character always determines how matching continues: the pattern
// has no alternations, it repeats only single characters, its repetitions are greedy, and whatever
// follows a repetition cannot start with the repeated characters. From a given position such a
// pattern can be matched without backtracking, which finds the match and its capture groups in a
// single scan.

// stride is an element of a one-pass pattern: a run of characters, an assertion, or a capture group
// boundary.
type stride struct {
	set      *class
	min, max int
	assert   *assertion
	edge     int    // index into the result of Find; 0 if this is not a boundary
	word     string // a literal ASCII string, used instead of set
}

// onePassStrides returns the strides of a pattern, or nil if it is not one-pass.
func onePassStrides(root *node) []stride {
	all, ok := appendStrides(nil, root)
	if !ok || root.seen&preferShort != 0 {
		return nil
	}
	var open *class // the class of the previous run, if its length is variable
	for _, s := range all {
		switch {
		case s.edge != 0:
			continue
		case open == nil:
		case s.assert != nil && *s.assert != atEnd, s.set != nil &&
			(s.min == 0 || s.set.mayOverlap(open)):
			return nil
		}
		if s.set != nil {
			if open = nil; s.min != s.max {
				open = s.set
			}
		}
	}
	return withWords(all)
}

// withWords merges adjacent single-character strides into literal strings.
func withWords(all []stride) []stride {
	out := all[:0]
	for _, s := range all {
		if s.set != nil && s.min == 1 && s.max == 1 {
			if one := s.set.few(); len(one) == 1 {
				s = stride{word: one}
			}
		}
		if n := len(out); n > 0 && s.word != "" && out[n-1].word != "" {
			out[n-1].word += s.word
		} else {
			out = append(out, s)
		}
	}
	return out
}

// fewMost is the maximum number of characters that few returns.
const fewMost = 3

// few returns the characters of a class if they are all ASCII and there are at most fewMost.
// Otherwise it returns "".
func (c *class) few() string {
	if len(c.ranges) > 0 || bits.OnesCount64(c.ascii[0])+bits.OnesCount64(c.ascii[1]) > fewMost {
		return ""
	}
	var all []byte
	for half, set := range c.ascii {
		for ; set != 0; set &= set - 1 {
			all = append(all, byte(64*half+bits.TrailingZeros64(set)))
		}
	}
	return string(all)
}

func appendStrides(all []stride, n *node) (_ []stride, ok bool) {
	switch {
	case n.op == opSet:
		return append(all, stride{set: &n.set, min: 1, max: 1}), true
	case n.op == opRepeat && n.subs[0].op == opSet:
		return append(all, stride{set: &n.subs[0].set, min: n.min, max: n.max}), true
	case n.op == opAssert:
		return append(all, stride{assert: &n.assert}), true
	case n.op == opGroup:
		all, ok = appendStrides(append(all, stride{edge: 2 * n.index}), n.subs[0])
		return append(all, stride{edge: 2*n.index + 1}), ok
	case n.op != opConcat:
		return nil, false
	}
	for _, s := range n.subs {
		if all, ok = appendStrides(all, s); !ok {
			return nil, false
		}
	}
	return all, true
}

// mayOverlap reports whether two classes may have a character in common.
func (c *class) mayOverlap(d *class) bool {
	return c.ascii[0]&d.ascii[0]|c.ascii[1]&d.ascii[1] != 0 || len(c.ranges) > 0 && len(d.ranges) > 0
}

// findOnePass implements Find for a one-pass pattern. It gives up if trying successive start
// positions rereads the text too often. It also gives up if the general matcher could run out of
// steps, because that error is part of the results that networks of protocol version 1 agree on.
func (m *Matcher) findOnePass(from int) (loc []int, ok bool) {
	n := len(m.text) + 1
	if m.re.strides == nil || n > m.re.straightUpTo || m.re.looks != nil {
		return nil, false
	}
	m.loc = slices.Grow(m.loc[:0], 2+2*m.re.groups)[:2+2*m.re.groups]
	clear(m.loc)
	read := 0
	for pos := from; pos <= len(m.text) && read <= 4*n; {
		if m.re.first != nil {
			pos = m.skip(pos)
		}
		end, found := m.walk(pos)
		if read += end - pos + 1; found {
			m.loc[0], m.loc[1], loc = pos, end, m.loc
			break
		}
		_, size := utf8.DecodeRuneInString(m.text[pos:])
		pos += max(size, 1)
	}
	m.spent += read / skippedBytes
	return loc, loc != nil || read <= 4*n
}

// walk matches the strides from pos, and returns the position that it reached.
func (m *Matcher) walk(pos int) (end int, found bool) {
	text := m.text
	for i := range m.re.strides {
		s := &m.re.strides[i]
		if s.word != "" {
			for j := range len(s.word) {
				if pos == len(text) || text[pos] != s.word[j] {
					return pos, false
				}
				pos++
			}
			continue
		}
		if s.set == nil {
			if s.edge != 0 {
				m.loc[s.edge] = pos
			} else if !m.holds(*s.assert, pos) {
				return pos, false
			}
			continue
		}
		count := 0
		for ; count != s.max && pos < len(text); count++ {
			size := 1
			if c := text[pos]; c < utf8.RuneSelf {
				if s.set.ascii[c>>6]>>(c&63)&1 == 0 {
					break
				}
			} else {
				var r rune
				if r, size = utf8.DecodeRuneInString(text[pos:]); !s.set.has(r) {
					break
				}
			}
			pos += size
		}
		if count < s.min {
			return pos, false
		}
	}
	return pos, true
}
