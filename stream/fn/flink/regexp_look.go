package flink

import (
	"slices"
	"unicode/utf8"

	"weir/stream/regex"
	"weir/stream/value"
)

// look is a lookahead or lookbehind without groups. As in package regex, one pass over the text
// marks the positions at which its code matches.
type look struct {
	code           []instruction // reversed for a lookahead
	ahead, negated bool
}

// look compiles the contents of a lookaround.
func (c *compiler) look(l look) fragment {
	groups, reversed := c.groups, c.reversed
	c.reversed = l.ahead
	l.code, c.reversed = c.alternatives().code, reversed
	size := len(l.code)
	for _, other := range c.looks {
		size += len(other.code)
	}
	loops := func(in instruction) bool { return in.op == opJump && in.x < 0 }
	switch {
	case size > regex.MaxProgram:
		c.fail(value.Errorf(value.StateTooLarge,
			"a regular expression can have at most %d instructions", regex.MaxProgram))
	case c.groups > groups:
		c.unsupported("a capturing group within a lookaround, instead of (?:...),")
	case !l.ahead && slices.ContainsFunc(l.code, loops): // Java needs a maximum length
		c.unsupported("* or + within a lookbehind, instead of {m,n},")
	}
	c.looks = append(c.looks, l)
	return fragment{[]instruction{{op: opLook, x: len(c.looks) - 1}}, true}
}

// mark fills m.marks. It returns false if it exceeds maxSteps.
func (m *matcher) mark(maxSteps int) bool {
	m.marks = nil
	for _, l := range m.looks {
		if m.steps += len(m.text)/8 + len(l.code)/4; m.steps > maxSteps {
			return false
		}
		pass := &matcher{
			program: &program{code: l.code, looks: m.looks}, text: m.text, group: -1, steps: m.steps,
			marks: m.marks, added: make([]int, len(l.code)+1),
		}
		m.marks = append(m.marks, pass.ends(l.ahead, maxSteps))
		m.steps = pass.steps
	}
	return m.steps <= maxSteps
}

// ends starts a thread at every position, and returns a bit for each position at which one ends.
func (m *matcher) ends(backwards bool, maxSteps int) []byte {
	bits, at := make([]byte, len(m.text)/8+1), 0
	if backwards {
		at = len(m.text)
	}
	for m.steps <= maxSteps {
		m.add(thread{}, at)
		m.now, m.next = m.next, m.now[:0]
		r, size := utf8.DecodeRuneInString(m.text[at:])
		if backwards {
			r, size = utf8.DecodeLastRuneInString(m.text[:at])
			size = -size
		}
		for _, t := range m.now {
			if m.steps++; t.pc == len(m.code) {
				bits[at/8] |= 1 << (at % 8)
				continue
			}
			set := m.code[t.pc].class
			if m.steps += len(set.ranges) / 4; size != 0 && set.has(r) {
				m.add(thread{pc: t.pc + 1}, at+size)
			}
		}
		if at += size; size == 0 {
			break
		}
	}
	return bits
}
