package parse

// opensAtomic reports whether toks[i] is the BEGIN of a body in CREATE FUNCTION or CREATE
// PROCEDURE.
func opensAtomic(toks []token, i int) bool {
	return i > 0 && toks[i].is("begin") && i+1 < len(toks) && toks[i+1].is("atomic") &&
		(toks[0].is("create") || toks[0].is("set")) // SET STATEMENT
}

// atomicEnd returns the index of the END that closes the BEGIN ATOMIC at toks[i], or len(toks). It
// is the first one that starts a statement.
func atomicEnd(toks []token, i int) int {
	for k := i + 2; k < len(toks); k++ {
		if toks[k].is("end") && (k == i+2 || toks[k-1].punct(';')) {
			return k
		}
	}
	return len(toks)
}

// AtomicEnd is atomicEnd for the result of Tokens.
func AtomicEnd(toks []Token, i int) int {
	for k := i + 2; k < len(toks); k++ {
		if t := toks[k-1]; toks[k].Kind == Word && toks[k].Text == "end" &&
			(k == i+2 || t.Kind == Sign && t.Text == ";") {
			return k
		}
	}
	return len(toks)
}

// statementEnd returns the index of the semicolon that ends the first statement, or len(toks).
func statementEnd(toks []token, atomic bool) (n int) {
	for ; n < len(toks) && !toks[n].punct(';'); n++ {
		if atomic && opensAtomic(toks, n) {
			n = min(atomicEnd(toks, n), len(toks)-1)
		}
	}
	return n
}

// cutAtomic cuts BEGIN ATOMIC ... END from the end of a statement.
func (c *cutter) cutAtomic() error {
	for i := range c.toks {
		if !opensAtomic(c.toks, i) {
			continue
		}
		end := atomicEnd(c.toks, i)
		if end != len(c.toks)-1 {
			return syntaxAt(c.source, c.toks[min(end+1, len(c.toks)-1)], "syntax error")
		}
		c.clauses.Atomic = new(c.source[c.toks[i+1].end:c.toks[end].start])
		blank(c.text[c.toks[i].start:])
		c.toks = c.toks[:i:i]
		break
	}
	return nil
}
