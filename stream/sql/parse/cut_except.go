package parse

import "github.com/multigres/multigres/go/common/parser/ast"

// cutExcept takes EXCEPT (a, t.b) out of * EXCEPT (a, t.b), which RisingWave's users write for all
// columns but some. Behind EXCEPT of a set operation stands a query, which never begins with a
// name.
func (c *cutter) cutExcept() error {
	if c.former {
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

// columns reads names of columns up to a parenthesis, and returns where it ends.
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

// Column is the column that a name means, the name of a table being its schema.
func (n Name) Column() *ast.ColumnRef {
	fields := []ast.Node{ast.NewString(n.Name)}
	if n.Schema != "" {
		fields = append([]ast.Node{ast.NewString(n.Schema)}, fields...)
	}
	out := ast.NewColumnRef(fields...)
	out.SetLocation(n.At)
	return out
}
