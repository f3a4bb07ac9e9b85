package parse

import "github.com/multigres/multigres/go/common/parser"

// cutAdmins removes ADMIN 'KEY', ... from the end of CREATE ROLE. The grammar expects role names
// there, and a key is too long for a name.
func (c *cutter) cutAdmins() error {
	for i, t := range c.toks {
		if !t.is("admin") || !c.words(0, "create", "role") {
			continue
		}
		for k := i + 1; k == i+1 || k < len(c.toks); k += 2 {
			if k >= len(c.toks) || c.toks[k].kind != parser.SCONST {
				return c.syntax(k)
			}
			c.clauses.Admins = append(c.clauses.Admins, Name{Name: c.toks[k].str, At: c.toks[k].start})
			if k+1 < len(c.toks) && (!c.punct(k+1, ',') || k+2 == len(c.toks)) {
				return c.syntax(k + 1)
			}
		}
		c.cut(i, len(c.toks))
		return nil
	}
	return nil
}
