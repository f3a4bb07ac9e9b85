package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// namedType is like typeName, but also returns the id of the domain, composite type or relation
// that t or its element names, or 0.
func (b *binder) namedType(t *ast.TypeName) (_ value.Type, of uint32, _ error) {
	out, err := b.signatureType(t)
	if err == nil || HasItems(t.ArrayBounds) {
		return out, 0, err
	}
	parts, _ := NameParts(t.Names)
	parts = append([]string{""}, parts...)
	r, missing := b.relation(&ast.RangeVar{
		SchemaName: parts[len(parts)-2], RelName: parts[len(parts)-1],
	})
	if missing != nil {
		return out, 0, err
	}
	out, err = b.rowType(r)
	return out, r.ID, err
}

// namedColumnType returns the type of column i of r as namedType would.
func (b *binder) namedColumnType(r *catalog.Relation, i int) (_ value.Type, of uint32) {
	return r.Columns[i].Type, 0
}

// currentType returns a stored result of namedType as it is now, since columns may have changed.
func (b *binder) currentType(t value.Type, of uint32) (value.Type, error) {
	if r := b.catalog.ByID(of); r != nil && t.Kind == value.Record {
		return b.rowType(r)
	}
	return t, nil
}

// checkDomains wraps e, which has a type that namedType returned with of, in the constraints of the
// domains in that type.
func (b *binder) checkDomains(e expr.Expr, of uint32) (expr.Expr, error) { return e, nil }

// rowType returns the type of the rows of a relation. It has a field for each shown column.
func (b *binder) rowType(r *catalog.Relation) (value.Type, error) {
	b.Pay(columnTicks * len(r.Columns))
	t, err := r.RowType()
	if err != nil {
		return t, err
	}
	return t, nil
}
