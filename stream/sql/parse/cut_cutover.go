package parse

import "github.com/multigres/multigres/go/common/parser"

// Cutover is FROM WINDOW Column = 'Value', or FROM HEIGHT Column = Value.
type Cutover struct {
	Column Name
	Value  string
	Height bool
}

// cutCutover takes FROM WINDOW or FROM HEIGHT out of CREATE MATERIALIZED VIEW. The view's name is
// at token name.
func (c *cutter) cutCutover(name int) error {
	for i := name; i < len(c.toks) && !c.toks[i].is("as"); i++ {
		height, literal := c.words(i, "from", "height"), parser.SCONST
		if height {
			literal = parser.ICONST
		} else if !c.words(i, "from", "window") {
			continue
		}
		column, err := c.name(i + 2)
		switch {
		case err != nil:
			return err
		case !c.punct(i+3, '='):
			return c.syntax(i + 3)
		case i+4 >= len(c.toks) || c.toks[i+4].kind != literal:
			return c.syntax(i + 4)
		}
		t := c.toks[i+4]
		if c.clauses.Cutover = (&Cutover{column, t.str, height}); height {
			c.clauses.Cutover.Value = string(c.text[t.start:t.end])
		}
		c.cut(i, i+5)
		return nil
	}
	return nil
}
