package parse

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
)

// In (SELECT ... ORDER BY x) LIMIT 2, PostgreSQL merges the clauses inside and outside the
// parentheses. Weir's grammar overwrites the inner ones instead. legacy.ParenthesesLoseClauses
// needs that tree, so such a statement is parsed a second time, without these parentheses.

// merged holds the result of the second parse.
type merged struct {
	tree ast.Stmt
	err  error
}

// Merged returns the statement with a tree that has all its clauses.
func (r *Raw) Merged() (*Raw, error) {
	if r.merged == nil {
		return r, nil
	}
	out := *r
	out.Tree, out.merged = r.merged.tree, nil
	return &out, r.merged.err
}

// merge parses the text from offset again, without redundant parentheses. It returns nil if the
// first tree is complete.
func (c *cutter) merge(offset int) *merged {
	parens := c.redundantParens()
	if len(parens) == 0 {
		return nil
	}
	slices.Sort(parens)
	text := slices.Clone(c.text[offset:])
	var toks []token
	for i, t := range c.toks {
		if _, found := slices.BinarySearch(parens, i); found {
			text[t.start-offset] = ' '
		} else {
			toks = append(toks, t)
		}
	}
	c.meter.Pay(grammarTicks * len(toks))
	tree, err := c.tree(string(text), offset, toks)
	if err == nil {
		c.locate(tree, toks)
	}
	return &merged{tree, err}
}

// group is a pair of parentheses that has not been closed yet.
type group struct {
	open          int
	inner         []int // token indexes of directly nested pairs that enclose the same text
	sorts, limits bool  // it contains ORDER BY; it contains LIMIT, OFFSET or FETCH
}

// redundantParens returns the token indexes of parentheses that enclose a query with clauses and
// are followed by more clauses.
func (c *cutter) redundantParens() (out []int) {
	stack := []group{{open: -1}}
	for i, t := range c.toks {
		top := &stack[len(stack)-1]
		switch {
		case t.punct('('):
			stack = append(stack, group{open: i})
		case t.punct(')') && len(stack) > 1:
			g := *top
			stack = stack[:len(stack)-1]
			pairs := append(g.inner, g.open, i)
			if outer := &stack[len(stack)-1]; outer.open == g.open-1 && c.punct(i+1, ')') {
				outer.inner, outer.sorts, outer.limits = pairs, g.sorts, g.limits
			} else if c.overridden(g, i+1) {
				out = append(out, pairs...)
			}
		case c.words(i, "order", "by"):
			top.sorts = true
		case c.startsLimit(i):
			top.limits = true
		}
	}
	return out
}

// startsLimit reports whether a LIMIT, OFFSET or FETCH clause begins at token i.
func (c *cutter) startsLimit(i int) bool {
	return (c.words(i, "limit") || c.words(i, "offset") || c.words(i, "fetch")) &&
		!c.punct(i-1, '.') && !c.words(i-1, "as")
}

// overridden reports whether a group is a complete query, rather than an operand or a FROM item,
// and the clause at token next would overwrite one of its clauses.
func (c *cutter) overridden(g group, next int) bool {
	if c.words(next, "order", "by") {
		return g.sorts && (g.open == 0 || !c.rules.Has(legacy.InnerOrderByOverwritten) &&
			c.enclosesQuery(g.open) && c.beginsQuery(g.open))
	}
	locks := slices.ContainsFunc([]string{"update", "share", "no", "key", "read"},
		func(word string) bool { return c.words(next, "for", word) })
	if !(g.sorts || g.limits) || !(locks || c.startsLimit(next)) {
		return false
	}
	if !c.enclosesQuery(g.open) {
		return false
	}
	before := g.open - 1
	return before < 0 || c.punct(before, '(') || c.punct(before, ')') ||
		c.words(before-1, "into") || c.words(before-3, "into") && c.punct(before-1, '.') ||
		slices.ContainsFunc([]string{"as", "for", "explain", "analyze"},
			func(word string) bool { return c.words(before, word) })
}

// enclosesQuery reports whether a query follows the parentheses at token i.
func (c *cutter) enclosesQuery(i int) bool {
	for c.punct(i, '(') {
		i++
	}
	return slices.ContainsFunc([]string{"select", "values", "table", "with"},
		func(word string) bool { return c.words(i, word) })
}

// beginsQuery reports whether the parenthesis at token i can only be the start of a query, and not
// that of an aggregate's argument or an operand.
func (c *cutter) beginsQuery(i int) bool {
	if !c.punct(i-1, '(') {
		return c.words(i-1, "as") || c.words(i-2, "into")
	}
	return i < 2 || !c.toks[i-2].word() || c.words(i-2, "join") ||
		c.toks[i-2].keyword && reserved(c.toks[i-2].str)
}
