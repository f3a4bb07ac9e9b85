package texts

import (
	"unicode/utf8"

	"weir/stream/fn"
)

// shiftAnd is matchRest for a pattern that begins with a literal, without backtracking. It runs the
// pattern's automaton on the bytes of t with the Shift-And algorithm (Baeza-Yates and Gonnet), in
// len(t) * len(p) / 64 steps. Bit i of a set of states means that i symbols have matched.
func shiftAnd[S, P fn.BytesOrString](t S, p P, fold bool) matched {
	words := (len(p)+1)/64 + 1
	var small [256 + 3]uint64
	sets := small[:]
	if words > 1 {
		sets = make([]uint64, len(small)*words)
	}
	set := func(i int) []uint64 { return sets[i*words:][:words] }
	// Set c has the states that the literal c enters. A _ is entered by the first byte of a character,
	// and held by the others. A % holds the state before it.
	underscores, percents, active := set(256), set(257), set(258)
	add := func(to []uint64, state int) { to[state/64] |= 1 << (state % 64) }
	add(percents, 0)
	add(active, 0)
	last, result, skipping, skipped := 0, matchYes, false, false
	for i := 0; i < len(p); i++ {
		switch c := p[i]; {
		case c == '%':
			add(percents, last)
			skipping = true
		case c == '_':
			last++
			add(underscores, last)
			skipped = skipping
		case c == '\\' && i == len(p)-1:
			// The error needs one more character, unless a _ after a % has just taken one.
			if result = matchBad; !skipped {
				last++
				add(underscores, last)
			}
			add(percents, last)
		default:
			if c == '\\' {
				i++
			}
			last, skipping, skipped = last+1, false, false
			add(set(int(foldByte(p[i], fold))), last)
		}
	}
	for i := range len(t) {
		c := int(foldByte(t[i], fold))
		enters, holds := uint64(0), ^uint64(0) // masks for the underscores
		if utf8.RuneStart(t[i]) {
			enters, holds = holds, enters
		}
		if words == 1 { // most patterns
			active[0] = active[0]<<1&(small[c]|small[256]&enters) | active[0]&(small[257]|small[256]&holds)
			continue
		}
		literals, carry := set(c), uint64(0)
		for w, states := range active {
			active[w] = (states<<1|carry)&(literals[w]|underscores[w]&enters) |
				states&(percents[w]|underscores[w]&holds)
			carry = states >> 63
		}
	}
	if active[last/64]>>(last%64)&1 == 0 {
		return matchAbort
	}
	return result
}
