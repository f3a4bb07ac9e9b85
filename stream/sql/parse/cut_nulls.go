package parse

// cutNulls takes IGNORE NULLS and RESPECT NULLS out of calls: behind them, as the standard has it,
// or at the end of their arguments, as RisingWave does.
func (c *cutter) cutNulls() error {
	if c.former {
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
			open = c.around(i - 1)
		case c.punct(i+2, ')') || c.words(i+2, "order", "by"):
			if open = c.around(i); c.punct(i-1, '(') || c.punct(i-1, ',') {
				continue // names, which the grammar judges
			}
		}
		if open < 1 || !c.toks[open-1].word() {
			continue
		}
		if ignore {
			if c.clauses.IgnoreNulls == nil {
				c.clauses.IgnoreNulls = map[int]bool{}
			}
			c.clauses.IgnoreNulls[c.toks[open-1].start] = true
		}
		c.cut(i, i+2)
		i--
	}
	return nil
}

// around returns the index of the open parenthesis around token i, -1 if there is none.
func (c *cutter) around(i int) int {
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

// cutFlush reads FLUSH, with which programs for RisingWave wait until what they wrote is visible.
func (c *cutter) cutFlush() error {
	if !c.former && len(c.toks) == 1 && c.words(0, "flush") {
		c.clauses.Flush = true
	}
	return nil
}
