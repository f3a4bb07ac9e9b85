package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// stateNoSchema is the SQLSTATE for a schema that does not exist, or for a search path without a
// schema to create objects in.
const stateNoSchema = "3F000" // invalid_schema_name

// resolveName returns the view of the catalog in which to look up a relation name, and the name to
// look up. An unqualified name uses the search path, and a qualified one its schema. That may be a
// system schema, whose relations are visible to a session's queries.
func (b *binder) resolveName(n *ast.RangeVar) (in *catalog.Catalog, name string, err error) {
	full := n.SchemaName + "." + n.RelName
	switch {
	case n.CatalogName != "":
		full = n.CatalogName + "." + full
	case n.SchemaName == "":
		return b.catalog, n.RelName, nil
	case n.SchemaName == "pg_catalog" || n.SchemaName == "information_schema":
		in, name = b.catalog.Within(catalog.Public), n.RelName
		if n.SchemaName == "information_schema" {
			name = full
		}
		if r := in.Lookup(name); r != nil && (r.ID < catalog.FirstUserID || r.System()) {
			return in, name, nil
		}
	default:
		if id, ok := b.catalog.SchemaNamed(n.SchemaName); ok {
			return b.catalog.Within(id), n.RelName, nil
		}
	}
	return nil, "", b.errorf(n.Location(), stateNoTable, "relation %q does not exist", full)
}

// relationFromText looks up a relation by a possibly qualified name in SQL syntax. It returns nil
// if there is none.
func (b *binder) relationFromText(text string) *catalog.Relation {
	parts := catalog.Dotted(text)
	if len(parts) != 1 && len(parts) != 2 {
		return nil
	}
	n := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) == 2 {
		n.SchemaName = parts[0]
	}
	if r := b.recordedRelation(n.SchemaName, n.RelName); r != nil {
		return r
	}
	in, name, err := b.resolveName(n)
	if err != nil {
		return nil
	}
	r := in.Lookup(name)
	if r != nil && r.Kind == catalog.Numbers {
		b.noteRelation(n.SchemaName, n.RelName, r)
	}
	return r
}

// noRelation returns the error for a relation that does not exist.
func (b *binder) noRelation(n *ast.RangeVar) error {
	name := n.RelName
	if n.SchemaName != "" && n.SchemaName != catalog.PublicName {
		name = n.SchemaName + "." + name
	}
	return b.errorf(n.Location(), stateNoTable, "relation %q does not exist", name)
}

// resolveNewName returns the schema and name of a relation that is being created.
func (b *binder) resolveNewName(n *ast.RangeVar) (schema uint32, name string, err error) {
	if !b.rules.Supports(feature.Schemas) {
		_, name, err := b.resolveName(n)
		return catalog.Public, name, err
	}
	if n.CatalogName != "" {
		_, _, err := b.resolveName(n)
		return 0, "", err
	}
	byPath := b.opts.Temporary && n.SchemaName == "" && len(b.opts.Path) > 0 &&
		b.opts.Path[0] == catalog.TemporaryName
	if n.RelPersistence == 't' || n.SchemaName == catalog.TemporaryName || byPath {
		return b.newTemporary(n)
	}
	schema, err = b.creationSchema(n.SchemaName, n.Location())
	return schema, n.RelName, err
}

// newTemporary implements resolveNewName for a temporary relation.
func (b *binder) newTemporary(n *ast.RangeVar) (schema uint32, name string, err error) {
	switch {
	case !b.opts.Temporary:
		return 0, "", b.unsupported(n.Location(), "temporary relations are",
			"Create them in a session, outside routines and scripts.")
	case n.SchemaName != "" && n.SchemaName != catalog.TemporaryName:
		return 0, "", b.errorf(n.Location(), "42P16",
			"cannot create temporary relation in non-temporary schema")
	}
	return catalog.Temporary, n.RelName, nil
}

// creationSchema returns the ID of the named schema, in which an object is to be created. An empty
// name means the first schema of the search path.
func (b *binder) creationSchema(name string, at int) (uint32, error) {
	if name == "" {
		if home, ok := b.catalog.Home(); ok {
			return home, nil
		}
		return 0, b.errorf(at, stateNoSchema, "no schema has been selected to create in")
	}
	if name == "pg_catalog" || name == "information_schema" {
		return 0, b.errorf(at, "42501", "permission denied for schema %s", name)
	}
	return b.schema(name, at)
}

// schema returns the ID of the named schema.
func (b *binder) schema(name string, at int) (uint32, error) {
	if id, ok := b.catalog.SchemaNamed(name); ok {
		return id, nil
	}
	return 0, b.errorf(at, stateNoSchema, "schema %q does not exist", name)
}

// qualifyingSchema returns the name of a relation's schema, which may qualify references to its
// columns.
func (b *binder) schemaOf(r *catalog.Relation) string {
	if r != nil && r.ID < catalog.FirstUserID {
		return "pg_catalog"
	}
	if r == nil {
		return catalog.PublicName
	}
	return b.catalog.SchemaName(r.Schema)
}

// QualifiedName returns a quoted name that refers to r in any session, whatever its search path.
func QualifiedName(cat *catalog.Catalog, r *catalog.Relation) string {
	if r.Schema == catalog.Public && !cat.HasSchemas() && cat.Visible(r) {
		return parse.QuoteIdent(r.Name)
	}
	return parse.QuoteIdent(cat.SchemaName(r.Schema)) + "." + parse.QuoteIdent(r.Name)
}

// inUserSchema reports whether the name of a type or function is qualified by a schema that has no
// built-in objects.
func inUserSchema(name *ast.NodeList) bool {
	if len(Items(name)) != 2 {
		return false
	}
	parts, _ := NameParts(name)
	return parts[0] != "pg_catalog" && parts[0] != "information_schema"
}
