package parse

import "strings"

// Skipping finds the first subquery with SKIP LOCKED. It is text[lo:hi], without its parentheses.
func Skipping(text string) (lo, hi int, ok bool) {
	if !strings.Contains(text, "OCKED") && !strings.Contains(text, "ocked") {
		return 0, 0, false // fast path that avoids lexing
	}
	toks, err := lex(text)
	if err != nil {
		return 0, 0, false
	}
	var open []int
	for i, t := range toks {
		switch {
		case t.punct('('):
			open = append(open, i)
		case t.punct(')') && len(open) > 0:
			if open = open[:len(open)-1]; ok && len(open) < hi {
				return lo, t.start, true
			}
		case !ok && t.is("locked") && i > 0 && toks[i-1].is("skip") && len(open) > 0:
			if at := open[len(open)-1] + 1; toks[at].is("select") {
				lo, hi, ok = toks[at].start, len(open), true // hi holds the depth for now
			}
		}
	}
	return 0, 0, false
}
