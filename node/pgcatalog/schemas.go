package pgcatalog

import (
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// schemaOf returns the schema in which clients see a relation.
func schemaOf(cat *catalog.Catalog, r *catalog.Relation) string {
	if r.System() {
		return "pg_catalog"
	}
	return cat.SchemaName(r.Schema)
}

// schemaID returns the OID of a schema.
func schemaID(id uint32) int {
	if id == catalog.Public {
		return schemaPublic
	}
	return int(id)
}

// publicOwner is the role that clients see as the owner of the schema public.
const publicOwner = "pg_database_owner"

// userSchemas returns public and the schemas that roles have created.
func (t *tables) userSchemas() []*catalog.Schema {
	public := &catalog.Schema{ID: catalog.Public, Name: catalog.PublicName, Owner: publicOwner}
	return append([]*catalog.Schema{public}, t.Catalog().Schemas()...)
}

func (t *tables) namespaces() []row {
	grants := t.grantsFor("nspacl")
	out := []row{
		{"oid": schemaCatalog, "nspname": "pg_catalog", "nspowner": firstRole},
		{
			"oid": schemaPublic, "nspname": "public", "nspowner": databaseOwner,
			"nspacl": schemaAccess(t.publicGrants(grants[catalog.Public]), publicOwner),
		},
		{"oid": schemaInfo, "nspname": "information_schema", "nspowner": firstRole},
	}
	if t.Catalog().HasTemporaries() {
		out = append(out, row{
			"oid": catalog.Temporary, "nspname": catalog.TemporaryName, "nspowner": firstRole,
		})
	}
	for _, s := range t.Catalog().Schemas() {
		out = append(out, row{
			"oid": int(s.ID), "nspname": s.Name, "nspowner": t.owner(s.Owner),
			"nspacl": schemaAccess(grants[s.ID], s.Owner),
		})
	}
	return out
}

// withSearchPath returns the catalog with the session's search path.
func withSearchPath(cat *catalog.Catalog, path []string) *catalog.Catalog {
	if path == nil {
		return cat
	}
	return cat.Along(path)
}

// alongPath returns the catalog with the session's search path.
func (t *tables) alongPath() *catalog.Catalog { return withSearchPath(t.Catalog(), t.Path) }

// displayName returns the quoted name of a relation or index in r's schema. It is qualified with
// the schema unless it is visible in the search path.
func displayName(cat *catalog.Catalog, r *catalog.Relation, name string, visible bool) string {
	if visible {
		return texts.QuoteIdent(name)
	}
	return texts.QuoteIdent(cat.SchemaName(r.Schema)) + "." + texts.QuoteIdent(name)
}

// schemaFunctions returns the functions that depend on the schemas and the search path.
func (t *tables) schemaFunctions() []*catalog.Function {
	texts := value.ArrayOf(value.Of(text))
	cat := t.alongPath()
	names := []string{}
	for _, id := range cat.Path() {
		names = append(names, cat.SchemaName(id))
	}
	current := null(text)
	if len(names) > 0 {
		current = textOf(names[0])
	}
	oid, isVisible := argument(0, number), constant(true, value.Of(truth))
	if t.mentions("is_visible") {
		isVisible = call("is_null", t.entry((*tables).hiddenObjects, oid, oid))
	}
	tempSchema := 0
	if t.Catalog().HasTemporaries() {
		tempSchema = catalog.Temporary
	}
	return []*catalog.Function{
		function("pg_my_temp_schema", constant(tempSchema, value.Of(number))),
		function("pg_is_other_temp_schema", constant(false, value.Of(truth)), number),
		function("current_schema", current),
		function("current_schemas", &expr.Case{
			Whens: []expr.Expr{argument(0, truth)},
			Thens: []expr.Expr{constant(append([]string{"pg_catalog"}, names...), texts)},
			Else:  constant(names, texts), T: texts,
		}, truth),
		function("pg_table_is_visible", isVisible, number),
		function("pg_type_is_visible", isVisible, number),
		function("pg_function_is_visible", isVisible, number),
	}
}

// hiddenObjects has the OIDs of the objects that their unqualified names do not find.
func (t *tables) hiddenObjects() map[string]string {
	hidden, cat := map[string]string{}, t.alongPath()
	for _, r := range t.relations() {
		if !cat.Visible(r) {
			hidden[strconv.Itoa(int(r.ID))] = ""
			hidden[digitsOf(typeOID(r))], hidden[digitsOf(typeOID(r)+1)] = "", ""
		}
	}
	for _, r := range cat.Types() {
		if cat.TypeNamed(r.Name) != r {
			hidden[digitsOf(typeOID(r))], hidden[strconv.Itoa(int(r.ID))] = "", ""
			if r.IsEnum() {
				hidden[digitsOf(enumArrayOID(r.Type()))] = ""
			} else {
				hidden[digitsOf(typeOID(r)+1)] = ""
			}
		}
	}
	for _, f := range userFunctions(cat) {
		if cat.FunctionLike(f) != f {
			hidden[digitsOf(int(f.ID))] = ""
		}
	}
	t.eachIndex(func(x index) {
		if !x.visible(cat) {
			hidden[strconv.Itoa(x.id)] = ""
		}
	})
	return hidden
}
