package parse

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
)

// cutExcept removes EXCEPT (a, t.b) from * EXCEPT (a, t.b), RisingWave's syntax for all columns but
// some. The set operation EXCEPT is distinguishable because a query follows it, which never begins
// with a name.
func (c *cutter) cutExcept() error {
	if c.rules.Has(legacy.RisingWaveSyntaxRejected) {
		return nil
	}
	for i := 1; i+2 < len(c.toks); i++ {
		if !c.toks[i].punct('*') || !c.words(i+1, "except") || !c.punct(i+2, '(') ||
			i+3 >= len(c.toks) || !c.toks[i+3].word() || c.words(i+3, "values") ||
			c.toks[i+3].keyword && reserved(c.toks[i+3].str) {
			continue
		}
		names, end, err := c.columns(i + 3)
		if err != nil {
			return err
		}
		if c.clauses.Except == nil {
			c.clauses.Except = map[int][]Name{}
		}
		c.meter.PaySearch(i)
		first := i
		for first >= 2 && c.punct(first-1, '.') {
			first -= 2
		}
		c.clauses.Except[c.toks[first].start] = names
		c.cut(i+1, end)
	}
	return nil
}

// columns parses a list of column names, and returns the index of the token after its closing
// parenthesis.
func (c *cutter) columns(i int) (out []Name, end int, err error) {
	for {
		n, err := c.name(i)
		if err != nil {
			return nil, 0, err
		}
		if i++; c.punct(i, '.') {
			table := n.Name
			if n, err = c.name(i + 1); err != nil {
				return nil, 0, err
			}
			n.Schema = table
			i += 2
		}
		out = append(out, n)
		switch {
		case c.punct(i, ')'):
			return out, i + 1, nil
		case !c.punct(i, ','):
			return nil, 0, c.syntax(i)
		}
		i++
	}
}

// Column returns the name as a column reference, in which Schema is the table name.
func (n Name) Column() *ast.ColumnRef {
	fields := []ast.Node{ast.NewString(n.Name)}
	if n.Schema != "" {
		fields = append([]ast.Node{ast.NewString(n.Schema)}, fields...)
	}
	out := ast.NewColumnRef(fields...)
	out.SetLocation(n.At)
	return out
}
