package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/value"
)

// A value of a composite type, or a row of a relation, is a record whose type has the id of the
// definition (value.RowType). A value of a domain has the base type, so whatever is declared with a
// domain keeps its id beside the type.

// namedType is like signatureType, but also returns the id of the domain, composite type or
// relation that t or its element names, or 0.
func (b *binder) namedType(t *ast.TypeName) (_ value.Type, of uint32, _ error) {
	out, err := b.signatureType(t)
	if err != nil {
		return out, 0, err
	}
	if of = b.domainNamed(t); of == 0 {
		of = out.RowID()
	}
	return out, of, nil
}

// namedColumnType returns the type of column i of r as namedType would.
func (b *binder) namedColumnType(r *catalog.Relation, i int) (_ value.Type, of uint32) {
	c := r.Columns[i]
	if c.Domain != 0 {
		return c.Type, c.Domain
	}
	return c.Type, c.Type.RowID()
}

// currentType returns a stored result of namedType as it is now, since columns may have changed.
func (b *binder) currentType(t value.Type, of uint32) (value.Type, error) {
	r := b.catalog.ByID(of)
	if r == nil || r.IsDomain() || !t.HoldsRows() {
		return t, nil
	}
	row, err := b.rowType(r)
	return withElement(t, row), err
}

// rowType returns the type of the rows of a relation. It has a field for each shown column.
func (b *binder) rowType(r *catalog.Relation) (value.Type, error) {
	b.Pay(columnTicks * len(r.Columns))
	t, err := r.RowType()
	if err != nil {
		return t, b.positioned(0, err)
	}
	return t, nil
}

// definedType returns the type that the name of a type or relation stands for.
func (b *binder) definedType(r *catalog.Relation, t *ast.TypeName) (value.Type, error) {
	switch {
	case r.IsEnum():
		return r.Type(), nil
	case HasItems(t.Typmods):
		return noType, b.errorf(t.Location(), stateSyntax, "type modifier is not allowed for type %q",
			r.Name)
	case t.Setof:
		return noType, b.unsupported(t.Location(), "SETOF is",
			"Use an array, or RETURNS TABLE (...) in a function.")
	case r.IsDomain():
		return r.Type(), nil
	case b.function != nil && len(b.computing) == 0: // the body would keep its present columns
		return noType, b.unsupported(t.Location(), "a row type in this kind of function is",
			"Use LANGUAGE sql or plpgsql.")
	}
	return b.rowType(r)
}

// relationAsType returns the relation whose row type has the given name in cat, or nil.
func (b *binder) relationAsType(cat *catalog.Catalog, name string) *catalog.Relation {
	if !b.rules.Supports(feature.UserTypes) || b.inSetOf {
		return nil
	}
	if r := cat.Lookup(name); r != nil && !r.System() && r.Kind != catalog.Numbers && r.Of == 0 {
		return r
	}
	return nil
}

// reservesTypeName reports whether an unqualified type name never means a relation.
func reservesTypeName(name string) bool {
	_, plain := typeKinds[name]
	_, alias := typeAliases[name]
	_, flink := flinkTypes[name]
	return plain || alias || flink || isBuiltinType(name) ||
		slices.Contains([]string{"record", "serial", "bigserial", "smallserial"}, name)
}

// domainNamed returns the id of the domain that t or its element names, or 0.
func (b *binder) domainNamed(t *ast.TypeName) uint32 {
	if !b.rules.Supports(feature.UserTypes) {
		return 0
	}
	elem := *t
	elem.ArrayBounds = nil
	if r := b.definitionNamed(&elem); r != nil && r.IsDomain() {
		return r.ID
	}
	return 0
}

// isStorable reports whether a column can have type t. Records need a name.
func isStorable(t value.Type) bool { return !t.HoldsRows() || t.RowID() != 0 }

// namedText returns the name of the domain or row type of a value for messages, or "".
func (b *binder) namedText(t value.Type, domain uint32) string {
	if domain == catalog.Regclass {
		return "regclass"
	}
	if domain == 0 {
		domain = t.RowID()
	}
	if domain == 0 {
		return ""
	}
	r := b.catalog.ByID(domain)
	if r == nil {
		return ""
	}
	name := typeSQL(b.catalog, r)
	if t.Kind == value.Array && !(r.IsDomain() && r.Type().Kind == value.Array) {
		name += "[]"
	}
	return name
}

// TypeSQL returns the name of the type of a column under the search path of cat, if it is a domain,
// a row type or an array of one. Otherwise it returns "".
func TypeSQL(cat *catalog.Catalog, t value.Type, domain uint32) string {
	return (&binder{catalog: cat}).namedText(t, domain)
}
