package pgcatalog

import (
	"slices"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// Casts to types that exist only in PostgreSQL's catalogs, such as regclass, are implemented as
// functions that map an OID to a name or a name to an OID. to_regclass and its relatives map a name
// to an OID, and return NULL for an unknown name.

// catalogCasts returns the casts whose results depend on the catalog, as far as the query may need
// them.
func (t *tables) catalogCasts() []*catalog.Function {
	out := slices.Concat(t.relationCasts(), t.typeCasts(), t.functionCasts(), t.nameCasts())
	return append(out, aliasConversions(out)...)
}

// The suffixes that turn the name of an alias type into those of its conversions.
const oidSuffix, nameSuffix = " oid", " name"

// aliasConversions returns, for the casts to each alias type, the two conversions that Desugar
// inserts. Each accepts either representation of a value.
func aliasConversions(casts []*catalog.Function) (out []*catalog.Function) {
	for _, f := range casts {
		if !slices.Contains(aliasTypes, f.Name) {
			continue
		}
		from, changes, keeps := f.Args[0].Type.Kind, oidSuffix, nameSuffix
		if from == number {
			changes, keeps = keeps, changes
		}
		renamed := *f
		renamed.Name += changes
		out = append(out, &renamed, function(f.Name+keeps, argument(0, from), from))
	}
	return out
}

// aliasCasts returns the casts to an alias type. names maps OIDs to names, and id is the OID for
// the name in the first argument. As in PostgreSQL, an OID without a name is written as a number,
// and 0 as "-". The cast of an unknown name fails.
func aliasCasts(typ string, names map[string]string, id expr.Expr) []*catalog.Function {
	names["0"] = noFunction
	return castsBy(typ, lookup(names, argument(0, number)), id)
}

// castsBy is aliasCasts for an expression that names the OID in the first argument.
func castsBy(typ string, named, id expr.Expr) []*catalog.Function {
	oid, name := argument(0, number), argument(0, text)
	known := &expr.Case{
		Whens: []expr.Expr{call("=", name, textOf(noFunction)), call("~", name, textOf("^[0-9]+$"))},
		Thens: []expr.Expr{textOf("0"), name}, Else: orUnknown(id, typ, name), T: value.Of(text),
	}
	return []*catalog.Function{
		function(typ, either(named, cast(oid, text)), number),
		function(typ, cast(known, number), text), function("to_"+typ, cast(id, number), text),
	}
}

// nameCasts returns the casts to regnamespace and regrole.
func (t *tables) nameCasts() (out []*catalog.Function) {
	add := func(typ, column string, rows func() []row) {
		if !t.mentions(typ) {
			return
		}
		names, ids := map[string]string{}, map[string]string{}
		for _, r := range rows() {
			id, name := strconv.Itoa(r["oid"].(int)), r[column].(string)
			names[id], ids[name] = texts.QuoteIdent(name), id
		}
		written := argument(0, text)
		folded := call("array_to_string", parseIdent(written), textOf("."))
		out = append(out, aliasCasts(typ, names, either(lookup(ids, written), lookup(ids, folded)))...)
	}
	add("regnamespace", "nspname", t.namespaces)
	add("regrole", "rolname", t.roleRows)
	return out
}

// relationCasts returns the casts to regclass.
func (t *tables) relationCasts() []*catalog.Function {
	if !t.mentions("regclass", "pg_get_viewdef", "pg_relation_is", "last_value", "_size") {
		return nil
	}
	oid := argument(0, number)
	return castsBy("regclass", t.entry((*tables).relationNames, oid, oid), cast(t.relationID(), text))
}

// relationNames returns the names of relations and indexes by OID.
func (t *tables) relationNames() map[string]string {
	names := map[string]string{"0": noFunction}
	cat := t.alongPath()
	for _, r := range relations {
		names[strconv.Itoa(tableOIDs[r.ID])] = r.Name
	}
	for _, r := range t.relations() { // these IDs may collide with the OIDs above
		names[strconv.Itoa(int(r.ID))] = displayName(cat, r, r.Name, cat.Visible(r))
	}
	t.eachIndex(func(x index) {
		names[strconv.Itoa(x.id)] = displayName(cat, x.of, x.name, x.visible(cat))
	})
	return names
}

// fixedCasts returns the casts that do not depend on the catalog.
func fixedCasts() []*catalog.Function {
	id, name := argument(0, number), argument(0, text)
	return []*catalog.Function{
		function("oid", id, number), function("xid8", id, number),
		function("oid", cast(name, number), text), function("xid8", cast(name, number), text),
		function("name", bind.CharCall(texts.CutName, name, value.Of(text)), text),
		function("char", bind.CharCall(texts.CutChar, name, value.Of(text)), text),
		function("bpchar", call("left", name, constant(1, value.Of(small))), text),
	}
}

// relationID returns an expression for the OID of the relation or index that the first argument
// identifies, by SQL name or by number.
func (t *tables) relationID() expr.Expr {
	written := argument(0, text)
	key := call("array_to_string", parseIdent(written), textOf(nameSeparator))
	return &expr.Case{
		Whens: []expr.Expr{call("~", written, textOf("^[0-9]+$"))},
		Thens: []expr.Expr{cast(written, number)},
		Else:  cast(t.entry((*tables).relationIDs, key, key), number), T: value.Of(number),
	}
}

// relationIDs returns the OIDs of relations and indexes by their names, with and without a schema.
func (t *tables) relationIDs() map[string]string {
	ids := map[string]string{}
	cat := t.alongPath()
	add := func(of *catalog.Relation, name string, id int, visible bool) {
		if ids[schemaOf(cat, of)+nameSeparator+name] = strconv.Itoa(id); visible {
			ids[name] = strconv.Itoa(id)
		}
	}
	for _, r := range relations {
		schema, name := schemaAndName(r)
		if ids[schema+nameSeparator+name] = strconv.Itoa(tableOIDs[r.ID]); schema == "pg_catalog" {
			ids[name] = strconv.Itoa(tableOIDs[r.ID])
		}
	}
	for _, r := range t.relations() {
		add(r, r.Name, int(r.ID), cat.Visible(r))
	}
	t.eachIndex(func(x index) { add(x.of, x.name, x.id, x.visible(cat)) })
	return ids
}
