package regex

import "unicode/utf8"

// A pattern is straight if each character decides what comes next: it has no alternatives, repeats
// only single characters, as often as it can, and what follows a repetition cannot go on with it.
// From one place such a pattern has one way, which finds the match and its groups at once.

// stride is a part of a straight pattern: a run of characters, an assertion, or a group's edge.
type stride struct {
	set      *class
	min, max int
	assert   *assertion
	edge     int // place in the result of Find; 0: none
}

// straightOf returns the strides of a pattern, nil if it is not straight.
func straightOf(root *node) []stride {
	all, ok := appendStrides(nil, root)
	if !ok || root.seen&preferShort != 0 {
		return nil
	}
	var open *class // of the last run, if its length is free
	for _, s := range all {
		switch {
		case s.edge != 0:
			continue
		case open == nil:
		case s.assert != nil && *s.assert != atEnd, s.set != nil && (s.min == 0 || s.set.meets(open)):
			return nil
		}
		if s.set != nil {
			if open = nil; s.min != s.max {
				open = s.set
			}
		}
	}
	return all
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

// meets reports whether two classes may have a character in common.
func (c *class) meets(d *class) bool {
	return c.ascii[0]&d.ascii[0]|c.ascii[1]&d.ascii[1] != 0 || len(c.ranges) > 0 && len(d.ranges) > 0
}

// findStraight is Find for a straight pattern. It gives up where trying one place after the other
// reads the text too often, and where the general search could run out of steps: networks of
// version 1 agree on that error.
func (m *Matcher) findStraight(from int) (loc []int, ok bool) {
	p, n := len(m.re.prog)+1, len(m.text)+1
	if m.re.strides == nil || 8*p*p > MaxSteps/n {
		return nil, false
	}
	m.loc = append(m.loc[:0], make([]int, 2+2*m.re.groups)...)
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

// walk follows the strides from a place, and says how far it came.
func (m *Matcher) walk(pos int) (end int, found bool) {
	text := m.text
	for i := range m.re.strides {
		s := &m.re.strides[i]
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
