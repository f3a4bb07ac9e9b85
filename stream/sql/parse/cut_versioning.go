package parse

import (
	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"
)

// SystemTime is FOR SYSTEM_TIME AS OF Time behind a table, where Time is no column.
type SystemTime struct {
	At       int // byte offset of FOR
	Relation int // byte offset of the name of the table
	Time     ast.Node
}

// cutVersioning takes WITH SYSTEM VERSIONING, which SQL:2011 has, off the end of a CREATE TABLE,
// and VERSIONING off DROP SYSTEM VERSIONING. The grammar reads that, and ADD SYSTEM VERSIONING, as
// forms about a column called system.
func (c *cutter) cutVersioning() error {
	end := len(c.toks)
	switch {
	case c.words(0, "create", "table") && c.words(end-3, "with", "system", "versioning"):
		c.cut(end-3, end)
		c.clauses.Versioned = true
	case c.words(0, "alter", "table") && c.words(end-3, "drop", "system", "versioning"):
		c.cut(end-1, end)
		c.clauses.Unversioned = true
	}
	return nil
}

// expressionFollows reports whether what begins at token i is more than the name of a column.
func (c *cutter) expressionFollows(i int) bool {
	if c.words(i, "proctime") {
		return false
	}
	if _, err := c.name(i); err != nil {
		return i < len(c.toks)
	}
	return c.punct(i+1, '(') || c.words(i+2, "time", "zone") || c.words(i+1, "with", "time") ||
		i+1 < len(c.toks) && c.toks[i+1].kind == parser.SCONST || c.punct(i+1, '.') && c.punct(i+3, '(')
}

// cutSystemTime takes FOR SYSTEM_TIME AS OF expression, which begins at token i, away.
func (c *cutter) cutSystemTime(i int) error {
	from, name := i+4, c.tableBefore(i)
	if name < 0 {
		return c.syntax(i)
	}
	end := c.endOfTime(from)
	if end == from {
		return c.syntax(from)
	}
	time, err := c.expression(c.toks[from:end])
	if err != nil && end > from+1 && c.toks[end-1].word() { // an alias without AS
		end--
		time, err = c.expression(c.toks[from:end])
	}
	if err != nil {
		return err
	}
	c.clauses.SystemTimes = append(c.clauses.SystemTimes, SystemTime{
		At: c.toks[i].start, Relation: c.toks[name].start, Time: time,
	})
	c.cut(i, end)
	return nil
}

// tableBefore finds the name of the table that stands before token i, with or without an alias; -1
// if there is none.
func (c *cutter) tableBefore(i int) int {
	for _, name := range []int{i - 1, i - 2, i - 3} {
		if name < 1 || !c.toks[name].word() {
			return -1
		}
		before := name - 1
		for before > 1 && c.punct(before, '.') {
			before -= 2
		}
		if c.punct(before, ',') || c.punct(before, '(') || c.words(before, "from") ||
			c.words(before, "join") || c.words(before, "using") || c.words(before, "only") {
			return name
		}
	}
	return -1
}

// endOfTime returns the token behind the expression that begins at token i in a FROM clause.
func (c *cutter) endOfTime(i int) int {
	defer func(from int) { c.meter.PaySearch(2 * (i - from)) }(i)
	for depth := 0; i < len(c.toks); i++ {
		switch t := c.toks[i]; {
		case t.punct('('):
			depth++
		case depth > 0:
			if t.punct(')') {
				depth--
			}
		case t.punct(')'), t.punct(','), t.is("with") && !c.words(i+1, "time"):
			return i
		default:
			switch t.kind {
			case parser.AS, parser.ON, parser.USING, parser.JOIN, parser.INNER_P, parser.LEFT,
				parser.RIGHT, parser.FULL, parser.CROSS, parser.NATURAL, parser.WHERE, parser.GROUP_P,
				parser.HAVING, parser.WINDOW, parser.ORDER, parser.LIMIT, parser.OFFSET, parser.FETCH,
				parser.FOR, parser.UNION, parser.EXCEPT, parser.INTERSECT, parser.RETURNING:
				return i
			}
		}
	}
	return i
}
