package parse

import (
	"errors"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
)

// Range returns the name as the grammar's node for a relation.
func (n Name) Range() *ast.RangeVar {
	r := &ast.RangeVar{SchemaName: n.Schema, RelName: n.Name}
	r.SetLocation(n.At)
	return r
}

// isCrossDatabase reports whether an error of relation is about another database.
func isCrossDatabase(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.SQLState == stateUnsupported
}

// relation parses a relation name at token i, which may be qualified by a schema and the database.
// next is the index of the following token.
func (c *cutter) relation(i int) (n Name, next int, err error) {
	at := i
	if n, err = c.name(i); err != nil {
		return n, i, err
	}
	for i++; c.punct(i, '.') && i+1 < len(c.toks) && c.toks[i+1].word(); i += 2 {
		foreign := n.Schema != "" && !isOwnDatabase(c.rules, n.Schema)
		if i > at+3 || foreign && !c.rules.Supports(feature.PrivateDatabases) {
			return n, i, c.syntax(i)
		} else if foreign {
			return n, i, crossDatabase(c.rules, c.source, n.At, n.Schema, n.Name, c.toks[i+1].str)
		}
		n.Schema, n.Name = n.Name, c.toks[i+1].str
	}
	return n, i, nil
}
