package parse

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser"
)

// Comment is COMMENT 'text' in CREATE TABLE, on a column or, if Column is empty, on the table.
type Comment struct {
	Column, Text string
	At           int
}

// cutStatementSet reads BEGIN STATEMENT SET as BEGIN. The END that closes it is PostgreSQL's.
func (c *cutter) cutStatementSet() error {
	if len(c.toks) == 3 && c.words(0, "begin", "statement", "set") {
		c.clauses.StatementSet = true
		c.cut(1, 3)
	}
	return nil
}

// cutComments takes COMMENT 'text' off the columns of a CREATE TABLE, and off the place behind
// them.
func (c *cutter) cutComments() error {
	if !c.words(0, "create") || !c.words(1, "table") && !c.words(1, "stream") &&
		!c.words(1, "source") && !c.words(1, "temporary", "table") {
		return nil
	}
	open := slices.IndexFunc(c.toks, func(t token) bool { return t.punct('(') || t.is("as") })
	depth, column := 0, open+1
	for i := open; c.punct(open, '(') && i+1 < len(c.toks); i++ {
		t := c.toks[i]
		comment := t.is("comment") && c.toks[i+1].kind == parser.SCONST
		switch {
		case t.punct('(') || t.punct('['):
			depth++
		case t.punct(')') || t.punct(']'):
			depth--
		case depth == 1 && t.punct(','):
			column = i + 1
		case depth == 0:
			if comment {
				c.clauses.Comments = append(c.clauses.Comments, Comment{"", c.toks[i+1].str, t.start})
				c.cut(i, i+2)
			}
			return nil
		case comment && depth == 1 && i > column+1 && !c.words(i-1, "default"): // a type named comment
			c.clauses.Comments = append(c.clauses.Comments,
				Comment{c.toks[column].str, c.toks[i+1].str, t.start})
			c.cut(i, i+2)
			i--
		}
	}
	return nil
}
