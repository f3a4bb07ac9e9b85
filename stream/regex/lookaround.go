package regex

import "unicode/utf8"

// look is a lookahead or lookbehind. As in PostgreSQL it captures nothing and has no preference, so
// it is a condition on a place alone, like \y.
type look struct {
	body    *node // reversed for a lookahead
	ahead   bool
	negated bool
	row     int // in Matcher.marks; unused if body is a single character
}

// look reads the rest of a lookaround. opening is what follows its parenthesis.
func (p *parser) look(opening string) *node {
	if !p.lookaround {
		p.fail(unsupported("look-around", "It needs protocol version 4."))
		return &node{}
	}
	l := look{ahead: opening[1] != '<', negated: opening[len(opening)-1] == '!'}
	inLook, reversed := p.inLook, p.reversed
	p.inLook, p.reversed = true, l.ahead
	l.body = p.alternatives()
	p.inLook, p.reversed = inLook, reversed
	if p.err == nil && !p.accept(")") {
		p.fail(malformed("parentheses () not balanced"))
	}
	if n := len(p.looks); n > 0 {
		if l.row = p.looks[n-1].row; p.looks[n-1].body.op != opSet {
			l.row++
		}
	}
	p.looks = append(p.looks, l)
	return assertNode(firstLook + assertion(len(p.looks)-1))
}

// rowWords is the length of a row of marks.
func (m *Matcher) rowWords() int { return len(m.text)/64 + 1 }

// mark finds the places of the text where the body of each look matches. It returns false if the
// steps are used up.
func (m *Matcher) mark() bool {
	m.marks = m.marks[:0]
	for i := range m.re.looks {
		l := &m.re.looks[i]
		if l.body.op == opSet {
			continue
		}
		// A pass takes a step for each character, so this check also bounds the marks.
		if len(m.text)/utf8.UTFMax > m.most-m.steps {
			m.steps = max(m.steps, m.most+1)
			return false
		}
		m.marks = append(m.marks, make([]uint64, m.rowWords())...)
		if m.pass(l, m.marks[l.row*m.rowWords():]); m.steps > m.most {
			return false
		}
	}
	return true
}

// pass runs the body of a look over the text, starting a thread at every place, and marks the
// places at which a thread ends. For a lookahead it runs backwards, so matches start there.
func (m *Matcher) pass(l *look, row []uint64) {
	pos, accept := 0, int32(l.body.hi)
	if l.ahead {
		pos = len(m.text)
	}
	for m.now.clear(); m.steps <= m.most; {
		if m.follow(&m.now, int32(l.body.lo), accept, pos, 0); m.now.has(accept) {
			row[pos/64] |= 1 << (pos % 64)
		}
		r, n := m.beside(pos, !l.ahead)
		if n == 0 {
			return
		}
		pos += n
		m.advance(r, pos, accept, -1)
	}
}

// beside returns the character after or before pos, and the signed distance to its other end, which
// is 0 if there is no character.
func (m *Matcher) beside(pos int, after bool) (r rune, distance int) {
	if after {
		return utf8.DecodeRuneInString(m.text[pos:])
	}
	r, n := utf8.DecodeLastRuneInString(m.text[:pos])
	return r, -n
}

// sees reports whether a look holds at pos.
func (m *Matcher) sees(l *look, pos int) bool {
	if l.body.op == opSet {
		r, n := m.beside(pos, l.ahead)
		return (n != 0 && l.body.set.has(r)) != l.negated
	}
	return (m.marks[l.row*m.rowWords()+pos/64]>>(pos%64)&1 != 0) != l.negated
}
