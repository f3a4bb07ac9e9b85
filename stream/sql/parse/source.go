package parse

// InsertSource finds the query of an INSERT ... SELECT statement, which is text[lo:hi].
func InsertSource(text string) (lo, hi int, ok bool) {
	toks, err := lex(text)
	if err != nil || len(toks) == 0 || !toks[0].is("insert") {
		return 0, 0, false
	}
	depth := 0
	for i, t := range toks {
		switch {
		case t.punct('('):
			depth++
		case t.punct(')'):
			depth--
		case depth > 0:
		case !ok && t.is("with"):
			return 0, 0, false
		case !ok && t.is("select"):
			lo, ok = t.start, true
		case ok && !toks[i-1].is("as") && !toks[i-1].punct('.') &&
			(t.is("returning") || t.is("on") && i+1 < len(toks) && toks[i+1].is("conflict")):
			return lo, toks[i-1].end, true
		}
	}
	return lo, toks[len(toks)-1].end, ok
}
