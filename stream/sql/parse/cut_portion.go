package parse

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// Portion is FOR PORTION OF Period FROM From TO To, after the target of an UPDATE or DELETE.
type Portion struct {
	At       int // byte offset of FOR
	Period   Name
	From, To ast.Node
}

// cutPortion removes FOR PORTION OF from a statement that begins with UPDATE or DELETE.
func (c *cutter) cutPortion() (err error) {
	i := 2 // the token after the first word of the target's name
	if c.words(0, "delete", "from") {
		i++
	} else if !c.words(0, "update") {
		return nil
	}
	for c.punct(i, '.') {
		i += 2
	}
	if !c.words(i, "for", "portion", "of") {
		return nil
	}
	p := &Portion{At: c.toks[i].start}
	if p.Period, err = c.name(i + 3); err != nil {
		return err
	}
	if !c.words(i+4, "from") {
		return c.syntax(i + 4)
	}
	to := c.nextWord(i+5, "to", "set", "where")
	if to == i+5 || !c.words(to, "to") {
		return c.syntax(to)
	}
	end := c.nextWord(to+1, "as", "set", "using", "where", "returning")
	if end == to+1 {
		return c.syntax(end)
	}
	if p.From, err = c.expression(c.toks[i+5 : to]); err != nil {
		return err
	}
	if p.To, err = c.expression(c.toks[to+1 : end]); err != nil {
		return err
	}
	c.clauses.Portion = p
	c.cut(i, end)
	return nil
}

// nextWord returns the first token from i on that is one of the words and outside of parentheses,
// or the number of tokens.
func (c *cutter) nextWord(i int, words ...string) int {
	for ; i < len(c.toks); i++ {
		if c.meter.PaySearch(len(words)); slices.ContainsFunc(words, c.toks[i].is) {
			return i
		}
		if c.punct(i, '(') {
			if i = c.closing(i); i < 0 {
				break
			}
		}
	}
	return len(c.toks)
}
