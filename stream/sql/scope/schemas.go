package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// StateNoSchema is the SQLSTATE for a schema that does not exist, or for a search path without a
// schema to create objects in.
const StateNoSchema = "3F000" // invalid_schema_name

// ResolveName returns the view of the catalog in which to look up a relation name, and the name to
// look up. An unqualified name uses the search path, and a qualified one its schema. That may be a
// system schema, whose relations are visible to a session's queries.
func (b *Binder) ResolveName(n *ast.RangeVar) (in *catalog.Catalog, name string, err error) {
	full := n.SchemaName + "." + n.RelName
	switch {
	case n.CatalogName != "":
		full = n.CatalogName + "." + full
	case n.SchemaName == "":
		return b.Catalog, n.RelName, nil
	case n.SchemaName == "pg_catalog" || n.SchemaName == "information_schema":
		in, name = b.Catalog.Within(catalog.Public), n.RelName
		if n.SchemaName == "information_schema" {
			name = full
		}
		if r := in.Lookup(name); r != nil && (r.ID < catalog.FirstUserID || r.System()) {
			return in, name, nil
		}
	default:
		if id, ok := b.Catalog.SchemaNamed(n.SchemaName); ok {
			return b.Catalog.Within(id), n.RelName, nil
		}
	}
	return nil, "", b.Errorf(n.Location(), StateNoTable, "relation %q does not exist", full)
}

// RelationFromText looks up a relation by a possibly qualified name in SQL syntax. It returns nil
// if there is none.
func (b *Binder) RelationFromText(text string) *catalog.Relation {
	parts := catalog.Dotted(text)
	if len(parts) != 1 && len(parts) != 2 {
		return nil
	}
	n := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) == 2 {
		n.SchemaName = parts[0]
	}
	if r := b.RecordedRelation(n.SchemaName, n.RelName); r != nil {
		return r
	}
	in, name, err := b.ResolveName(n)
	if err != nil {
		return nil
	}
	r := in.Lookup(name)
	if r != nil && r.Kind == catalog.Numbers {
		b.NoteRelation(n.SchemaName, n.RelName, r)
	}
	return r
}

// NoRelation returns the error for a relation that does not exist.
func (b *Binder) NoRelation(n *ast.RangeVar) error {
	name := n.RelName
	if n.SchemaName != "" && n.SchemaName != catalog.PublicName {
		name = n.SchemaName + "." + name
	}
	return b.Errorf(n.Location(), StateNoTable, "relation %q does not exist", name)
}

// ResolveNewName returns the schema and name of a relation that is being created.
func (b *Binder) ResolveNewName(n *ast.RangeVar) (schema uint32, name string, err error) {
	if !b.Options.Schemas {
		_, name, err := b.ResolveName(n)
		return catalog.Public, name, err
	}
	if n.CatalogName != "" {
		_, _, err := b.ResolveName(n)
		return 0, "", err
	}
	byPath := b.Options.Temporary && n.SchemaName == "" && len(b.Options.Path) > 0 &&
		b.Options.Path[0] == catalog.TemporaryName
	if n.RelPersistence == 't' || n.SchemaName == catalog.TemporaryName || byPath {
		return b.newTemporary(n)
	}
	schema, err = b.CreationSchema(n.SchemaName, n.Location())
	return schema, n.RelName, err
}

// newTemporary implements ResolveNewName for a temporary relation.
func (b *Binder) newTemporary(n *ast.RangeVar) (schema uint32, name string, err error) {
	switch {
	case !b.Options.Temporary:
		return 0, "", b.Unsupported(n.Location(), "temporary relations are", "")
	case n.SchemaName != "" && n.SchemaName != catalog.TemporaryName:
		return 0, "", b.Errorf(n.Location(), "42P16",
			"cannot create temporary relation in non-temporary schema")
	}
	return catalog.Temporary, n.RelName, nil
}

// CreationSchema returns the ID of the named schema, in which an object is to be created. An empty
// name means the first schema of the search path.
func (b *Binder) CreationSchema(name string, at int) (uint32, error) {
	if name == "" {
		if home, ok := b.Catalog.Home(); ok {
			return home, nil
		}
		return 0, b.Errorf(at, StateNoSchema, "no schema has been selected to create in")
	}
	if name == "pg_catalog" || name == "information_schema" {
		return 0, b.Errorf(at, "42501", "permission denied for schema %s", name)
	}
	return b.Schema(name, at)
}

// Schema returns the ID of the named schema.
func (b *Binder) Schema(name string, at int) (uint32, error) {
	if id, ok := b.Catalog.SchemaNamed(name); ok {
		return id, nil
	}
	return 0, b.Errorf(at, StateNoSchema, "schema %q does not exist", name)
}

// SchemaOf returns the name of a relation's schema, which may qualify references to its columns.
func (b *Binder) SchemaOf(r *catalog.Relation) string {
	if r != nil && r.ID < catalog.FirstUserID {
		return "pg_catalog"
	}
	if r == nil {
		return catalog.PublicName
	}
	return b.Catalog.SchemaName(r.Schema)
}

// QualifiedName returns a quoted name that refers to r in any session, whatever its search path.
func QualifiedName(cat *catalog.Catalog, r *catalog.Relation) string {
	if r.Schema == catalog.Public && !cat.HasSchemas() && cat.Visible(r) {
		return parse.QuoteIdent(r.Name)
	}
	return parse.QuoteIdent(cat.SchemaName(r.Schema)) + "." + parse.QuoteIdent(r.Name)
}

// InUserSchema reports whether the name of a type or function is qualified by a schema that has no
// built-in objects.
func InUserSchema(name *ast.NodeList) bool {
	if len(Items(name)) != 2 {
		return false
	}
	parts, _ := NameParts(name)
	return parts[0] != "pg_catalog" && parts[0] != "information_schema"
}
