package pgcatalog

import (
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// Casts to types that exist only in PostgreSQL's catalogs, such as regclass, are implemented as
// functions that map an OID to a name or a name to an OID. to_regclass and its relatives map a name
// to an OID, and return NULL for an unknown name.

// catalogCasts returns the casts whose results depend on the catalog.
func (t *tables) catalogCasts() []*catalog.Function {
	id, name := argument(0, number), argument(0, text)
	names, functions := map[string]string{}, map[string]string{}
	for _, f := range t.Catalog().Functions("") {
		functions[f.Name] = strconv.Itoa(int(f.ID))
	}
	out := []*catalog.Function{
		function("oid", cast(either(lookup(functions, name), name), number), text),
	}
	if !t.mentions("regclass") {
		return out
	}
	cat := withSearchPath(t.Catalog(), t.Path)
	for _, r := range relations {
		names[strconv.Itoa(tableOIDs[r.ID])] = r.Name
	}
	for _, r := range cat.All() { // these IDs may collide with the OIDs above
		names[strconv.Itoa(int(r.ID))] = displayName(cat, r, r.Name, cat.Visible(r))
	}
	t.eachIndex(func(x index) {
		names[strconv.Itoa(x.id)] = displayName(cat, x.of, x.name, x.visible(cat))
	})
	relation := t.relationID()
	return append(out, function("regclass", lookup(names, id), number),
		function("regclass", relation, text), function("to_regclass", relation, text))
}

// fixedCasts returns the casts that do not depend on the catalog.
func fixedCasts() []*catalog.Function {
	id, name := argument(0, number), argument(0, text)
	return []*catalog.Function{
		function("oid", id, number), function("xid8", id, number),
		function("xid8", cast(name, number), text),
		function("name", name, text), function("char", name, text),
		function("bpchar", call("left", name, constant(1, value.Of(small))), text),
		function("regproc", call("replace", name, textOf("pg_catalog."), textOf("")), text),
		function("regproc", cast(id, text), number),
		function("regtype", lookup(typeNamesByOID(), id), number),
		function("regtype", typeID(), text), function("to_regtype", typeID(), text),
	}
}

// typeID returns an expression for the OID of the type named by the first argument.
func typeID() expr.Expr {
	return cast(lookup(typeOIDsByName(), call("lower", argument(0, text))), number)
}

// relationID returns an expression for the OID of the relation or index that the first argument
// identifies, by SQL name or by number.
func (t *tables) relationID() expr.Expr {
	const dot = "\x01" // a separator that occurs in no name
	ids := map[string]string{}
	cat := withSearchPath(t.Catalog(), t.Path)
	add := func(of *catalog.Relation, name string, id int, visible bool) {
		if ids[schemaOf(cat, of)+dot+name] = strconv.Itoa(id); visible {
			ids[name] = strconv.Itoa(id)
		}
	}
	for _, r := range relations {
		schema, name := schemaAndName(r)
		if ids[schema+dot+name] = strconv.Itoa(tableOIDs[r.ID]); schema == "pg_catalog" {
			ids[name] = strconv.Itoa(tableOIDs[r.ID])
		}
	}
	for _, r := range cat.All() {
		add(r, r.Name, int(r.ID), cat.Visible(r))
	}
	t.eachIndex(func(x index) { add(x.of, x.name, x.id, x.visible(cat)) })
	written := argument(0, text)
	return &expr.Case{
		Whens: []expr.Expr{call("~", written, textOf("^[0-9]+$"))},
		Thens: []expr.Expr{cast(written, number)},
		Else:  cast(lookup(ids, call("array_to_string", parseIdent(written), textOf(dot))), number),
		T:     value.Of(number),
	}
}
