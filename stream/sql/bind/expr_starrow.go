package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
)

// tableFields expands t.* in a list of values.
func (b *binder) tableFields(c *exprContext, table string, at int) ([]scalar, []string, error) {
	for level := c.scope; level != nil; level = level.outer {
		if level.has(table) {
			fields, names, err := b.fieldsOf(c.scope, level, table, at)
			c.noteAll(fields)
			return fields, names, err
		}
	}
	return nil, nil, b.errorf(at, stateNoTable, "missing FROM-clause entry for table %q", table)
}

// noteAll records the first reference to each column among fields in c.Seen.
func (c *exprContext) noteAll(fields []scalar) {
	for _, s := range fields {
		c.note(s)
	}
}

func (c *exprContext) note(s scalar) {
	if col, ok := s.expr.(expr.Column); ok && c.seen != nil {
		if _, known := c.seen[col.Index]; !known {
			c.seen[col.Index] = s.at
		}
	}
}

// starRow binds t.* as a whole-row reference, where a single value is expected.
func (b *binder) starRow(e *ast.ColumnRef, table string, c *exprContext) (scalar, error) {
	s, ok, err := b.wholeRow(c.scope, table, e.Location())
	if !ok {
		return scalar{}, b.errorf(e.Location(), stateNoTable,
			"missing FROM-clause entry for table %q", table)
	}
	return s, err
}
