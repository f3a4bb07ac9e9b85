package flink

import (
	"strings"
	"unicode/utf8"

	"weir/stream/fn"
	"weir/stream/regex"
	"weir/stream/value"
)

// thread is a path through a program, with the bounds of the wanted group on that path.
type thread struct{ pc, start, end int }

// matcher is a Pike VM. It advances all threads in lockstep and in the order of their priority,
// which finds the match that backtracking would, in linear time.
type matcher struct {
	*program
	text      string
	group     int
	steps     int
	added     []int // for each instruction, 1 + the position at which a thread last reached it
	now, next []thread
	marks     [][]byte // for each look, a bit for each position at which its code matches
}

// regexpExtract returns a group of the first match, or NULL if there is none.
func regexpExtract(lookaround bool) *fn.Form {
	return fn.Define("regexp_extract", value.Text,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return extract(x, a, lookaround)
		}, value.Text, value.Text, value.Int4).Costs(fn.Work{Bytes: 64, Steps: true})
}

func extract(x *fn.Context, a []value.Datum, lookaround bool) (value.Datum, *value.Error) {
	m, _ := x.Cache.(*matcher)
	if m == nil || x.CacheKey != a[1].S {
		m = &matcher{program: compile(a[1].S, lookaround)}
		m.added = make([]int, len(m.code)+1)
		x.Cache, x.CacheKey = m, strings.Clone(a[1].S)
	}
	x.Steps += m.work // even if it was cached, since metering must not depend on earlier rows
	if m.err != nil {
		return value.NullDatum, m.err
	}
	m.text, m.group, m.steps = a[0].S, int(a[2].I), 0
	match, ok := m.find(int(min(regex.MaxSteps, x.CallsLeft()))) // a step costs more than a call
	x.Steps, m.text, m.marks = x.Steps+m.steps, "", nil
	switch {
	case !ok:
		return value.NullDatum, value.Errorf(value.StateTooLarge,
			"matching the regular expression takes more than %d steps", regex.MaxSteps)
	case match.end < 0:
		return value.NullDatum, nil
	}
	return value.NewText(a[0].S[match.start:match.end]), nil
}

// find returns the thread of the first match. ok is false if it exceeds maxSteps.
func (m *matcher) find(maxSteps int) (match thread, ok bool) {
	if m.looks != nil && !m.mark(maxSteps) {
		return match, false
	}
	clear(m.added)
	match, m.next = thread{-1, -1, -1}, m.next[:0]
	for at := 0; m.steps <= maxSteps; {
		if match.pc < 0 {
			m.add(thread{0, -1, -1}, at)
		}
		m.now, m.next = m.next, m.now[:0]
		r, size := utf8.DecodeRuneInString(m.text[at:])
		for _, t := range m.now {
			if t.pc == len(m.code) {
				match = t
				break // the remaining threads have lower priority
			}
			set := m.code[t.pc].class
			if m.steps += 1 + len(set.ranges)/4; size > 0 && set.has(r) {
				t.pc++
				m.add(t, at+size)
			}
		}
		if at += size; size == 0 || match.pc >= 0 && len(m.next) == 0 {
			return match, true
		}
	}
	return match, false
}

// add follows a thread to the instructions at which it needs a character or has matched.
func (m *matcher) add(t thread, at int) {
	for ; m.added[t.pc] != at+1; m.steps++ {
		if m.added[t.pc] = at + 1; t.pc == len(m.code) || m.code[t.pc].op == opClass {
			m.next = append(m.next, t)
			return
		}
		step := 1
		switch in := &m.code[t.pc]; in.op {
		case opSplit:
			m.add(thread{t.pc + in.x, t.start, t.end}, at)
			step = in.y
		case opJump:
			step = in.x
		case opSave:
			if in.x == 2*m.group {
				t.start = at
			} else if in.x == 2*m.group+1 {
				t.end = at
			}
		case opLook:
			if (m.marks[in.x][at/8]>>(at%8)&1 != 0) == m.looks[in.x].negated {
				return
			}
		case opAssert:
			if m.steps++; !m.holds(in.x, at) {
				return
			}
		}
		t.pc += step
	}
}

// holds evaluates an assertion at a position.
func (m *matcher) holds(assertion, at int) bool {
	word := func(i int) bool {
		if i < 0 || i >= len(m.text) {
			return false
		}
		c := rune(m.text[i])
		return isLetter(c) || '0' <= c && c <= '9' || c == '_'
	}
	switch assertion {
	case '^':
		return at == 0
	case 'z':
		return at == len(m.text)
	case '$': // also before a final line terminator
		switch m.text[at:] {
		case "", "\r", "\r\n", "\u0085", "\u2028", "\u2029":
			return true
		}
		return m.text[at:] == "\n" && (at == 0 || m.text[at-1] != '\r')
	}
	return (word(at-1) != word(at)) == (assertion == 'b')
}

func (c *class) has(r rune) bool {
	for _, in := range c.ranges {
		if in[0] <= r && r <= in[1] {
			return !c.negated
		}
	}
	return c.negated
}
