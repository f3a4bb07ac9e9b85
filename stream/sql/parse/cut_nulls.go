package parse

import "weir/protocol/legacy"

// cutNulls removes IGNORE NULLS and RESPECT NULLS from calls. They may follow the call, as in the
// SQL standard, or end its argument list, as in RisingWave.
func (c *cutter) cutNulls() error {
	if c.rules.Has(legacy.RisingWaveSyntaxRejected) {
		return nil
	}
	for i := 2; i+1 < len(c.toks); i++ {
		ignore := c.words(i, "ignore", "nulls")
		if !ignore && !c.words(i, "respect", "nulls") {
			continue
		}
		open := -1
		switch {
		case c.punct(i-1, ')') && (c.words(i+2, "over") || c.words(i+2, "filter")):
			open = c.enclosingParen(i - 1)
		case c.punct(i+2, ')') || c.words(i+2, "order", "by"):
			if open = c.enclosingParen(i); c.punct(i-1, '(') || c.punct(i-1, ',') {
				continue // the words are names here, which the grammar handles
			}
		}
		if open < 1 || !c.toks[open-1].word() {
			continue
		}
		calls := &c.clauses.RespectNulls
		if ignore {
			calls = &c.clauses.IgnoreNulls
		}
		if *calls == nil {
			*calls = map[int]bool{}
		}
		(*calls)[c.toks[open-1].start] = true
		c.cut(i, i+2)
		i--
	}
	return nil
}

// enclosingParen returns the index of the opening parenthesis that encloses token i, or -1.
func (c *cutter) enclosingParen(i int) int {
	depth := 0
	defer func(from int) { c.meter.PaySearch(from - i) }(i)
	for i--; i >= 0; i-- {
		switch {
		case c.toks[i].punct(')'):
			depth++
		case c.toks[i].punct('('):
			if depth--; depth < 0 {
				return i
			}
		}
	}
	return -1
}

// cutFlush recognises FLUSH, with which RisingWave applications wait for their writes to become
// visible.
func (c *cutter) cutFlush() error {
	if len(c.toks) == 1 && c.words(0, "flush") && !c.rules.Has(legacy.RisingWaveSyntaxRejected) {
		c.clauses.Flush = true
	}
	return nil
}
