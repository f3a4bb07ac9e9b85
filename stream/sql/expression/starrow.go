package expression

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/scope"
)

// tableFields expands t.* in a list of values.
func (b *Binder) tableFields(c *Context, table string, at int) ([]scope.Scalar, []string, error) {
	for level := c.Scope; level != nil; level = level.Outer {
		if level.Has(table) {
			fields, names, err := b.FieldsOf(c.Scope, level, table, at)
			c.noteAll(fields)
			return fields, names, err
		}
	}
	return nil, nil, b.Errorf(at, scope.StateNoTable, "missing FROM-clause entry for table %q", table)
}

// noteAll records the first reference to each column among fields in c.Seen.
func (c *Context) noteAll(fields []scope.Scalar) {
	for _, s := range fields {
		c.note(s)
	}
}

func (c *Context) note(s scope.Scalar) {
	if col, ok := s.Expr.(expr.Column); ok && c.Seen != nil {
		if _, known := c.Seen[col.Index]; !known {
			c.Seen[col.Index] = s.At
		}
	}
}

// starRow binds t.* as a whole-row reference, where a single value is expected.
func (b *Binder) starRow(e *ast.ColumnRef, table string, c *Context) (scope.Scalar, error) {
	s, ok, err := b.WholeRow(c.Scope, table, e.Location())
	if !ok {
		return scope.Scalar{}, b.Errorf(e.Location(), scope.StateNoTable,
			"missing FROM-clause entry for table %q", table)
	}
	return s, err
}
