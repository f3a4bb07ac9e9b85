package pgcatalog

import (
	"strconv"
	"strings"
	"sync"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// This file resolves the names of types, for regtype and to_regtype.

// absentTypes lists PostgreSQL's built-in types that no value in Weir can have. Clients compare
// with them, as in 'xml'::regtype, so their names must resolve.
var absentTypes = map[string]struct{ oid, array int }{
	"regproc": {24, 1008}, "cid": {29, 1012}, "xml": {142, 143},
	"unknown": {705, 0}, "macaddr8": {774, 775}, "money": {790, 791}, "aclitem": {1033, 1034},
	"bit": {1560, 1561}, "refcursor": {1790, 2201}, "regprocedure": {2202, 2207},
	"regclass": {2205, 2210}, "regtype": {2206, 2211}, "cstring": {cstringType, 1263},
	"void": {2278, 0}, "trigger": {2279, 0}, "internal": {internalType, 0},
	"anyenum": {anyEnum, 0}, "tsvector": {3614, 3643}, "tsquery": {3615, 3645},
	"regconfig": {3734, 3735}, "event_trigger": {3838, 0}, "jsonpath": {4072, 4073},
	"regnamespace": {4089, 4090}, "regrole": {4096, 4097}, "xid8": {5069, 271},
	"anyrange": {anyRange, 0}, "anymultirange": {anyMultirange, 0},
}

const cstringType, internalType, anyEnum = 2275, 2281, 3500

// typeSynonyms maps the grammar's further spellings of types, without spaces, to pg_type's names.
var typeSynonyms = map[string]string{
	"int": "int4", "decimal": "numeric", "dec": "numeric", "float": "float8", "char": "bpchar",
	"charvarying": "varchar", "timestampwithouttimezone": "timestamp", "timewithouttimezone": "time",
}

// typeKey is the expression that normalises a type name without quotes. It drops modifiers, white
// space and array bounds. arraySuffix is "[]" if the name is that of an array type.
var (
	typeKey = sqlExpression(`(name text) RETURNS text RETURN regexp_replace(
		regexp_replace(lower(name), '^\s*float\s*\(\s*(1?\d|2[0-4])\s*\)', 'real'),
		'\([^)]*\)|\[.*|\sarray\y.*|\s', '', 'g')`)
	arraySuffix = sqlExpression(`(name text) RETURNS text
		RETURN CASE WHEN name ~* '(\]|\sarray)\s*$' THEN '[]' ELSE '' END`)
)

// quotedKey starts the key of a type name that contains quotes, and so is not a keyword.
const quotedKey = `"`

// typeKeys maps the keys of type names to OIDs.
type typeKeys map[string]string

// add registers a name of pg_type.
func (k typeKeys) add(schema, name string, visible bool, oid, array int) {
	spellings := []string{schema + "." + name}
	if visible {
		spellings = append(spellings, name)
	}
	for _, s := range spellings {
		for _, key := range []string{s, quotedKey + s} {
			if k[key] = strconv.Itoa(oid); array != 0 {
				k[key+"[]"] = strconv.Itoa(array)
			}
		}
	}
}

var builtinTypeKeys = sync.OnceValue(func() typeKeys {
	k := typeKeys{}
	for _, r := range builtinTypes() {
		k.add("pg_catalog", r["typname"].(string), true, r["oid"].(int), r["typarray"].(int))
	}
	for name, ids := range absentTypes {
		k.add("pg_catalog", name, true, ids.oid, ids.array)
	}
	for id, name := range typeNamesByOID() {
		if !strings.Contains(name, `"`) {
			k[strings.ReplaceAll(name, " ", "")] = id
		}
	}
	for synonym, name := range typeSynonyms {
		k[synonym], k[synonym+"[]"] = k[name], k[name+"[]"]
	}
	return k
})

// typeCasts returns the casts to regtype.
func (t *tables) typeCasts() []*catalog.Function {
	if !t.mentions("regtype", "pg_typeof") {
		return nil
	}
	name := argument(0, text)
	identifiers := parseIdent(name, constant(false, value.Of(truth)))
	key := call("||", &expr.Case{
		Whens: []expr.Expr{call("~", name, textOf(`"`))},
		Thens: []expr.Expr{
			call("||", textOf(quotedKey), call("array_to_string", identifiers, textOf("."))),
		},
		Else: typeKey(), T: value.Of(text),
	}, arraySuffix())
	oid, builtIn := argument(0, number), typeNamesByOID()
	builtIn["0"] = noFunction
	all := func(t *tables) map[string]string { return t.whole().userTypeKeys() }
	return castsBy("regtype", either(t.entry((*tables).userTypeNames, oid, oid), lookup(builtIn, oid)),
		either(lookup(builtinTypeKeys(), key), t.entry(all, key, key)))
}

// userTypeKeys returns the OIDs of the types of users and of their arrays.
func (t *tables) userTypeKeys() typeKeys {
	enums, cat := typeKeys{}, t.alongPath()
	for _, r := range t.namedTypes() {
		visible := cat.TypeNamed(r.Name) == r || cat.TypeNamed(r.Name) == nil && cat.Visible(r)
		enums.add(cat.SchemaName(r.Schema), r.Name, visible, typeOID(r), typeOID(r)+1)
		enums.add(cat.SchemaName(r.Schema), "_"+r.Name, visible, typeOID(r)+1, 0)
	}
	for _, r := range t.enumDefinitions() {
		visible := cat.TypeNamed(r.Name) == r
		array := enumArrayOID(r.Type())
		enums.add(cat.SchemaName(r.Schema), r.Name, visible, int(pgwire.OID(r.Type())), array)
		enums.add(cat.SchemaName(r.Schema), "_"+r.Name, visible, array, 0)
	}
	return enums
}

// vectorTypes returns oidvectortypes, which lists the names of the types in an oidvector. It knows
// the vectors that the catalogs contain.
func (t *tables) vectorTypes() []*catalog.Function {
	lists, names := map[string]string{}, t.typeNames()
	for _, p := range t.procs() {
		ids := p["proargtypes"].([]int)
		key := ""
		if len(ids) > 0 {
			key = digitsOf(ids...)
		}
		lists[key] = typeList(names, ids, ", ")
	}
	vector := value.ArrayOf(value.Of(number))
	key := call("array_to_string", expr.Column{T: vector}, textOf(":"))
	f := function("oidvectortypes", lookup(lists, key))
	f.Args = []catalog.Argument{{Type: vector}}
	return []*catalog.Function{f}
}

// typeList joins the names of types.
func typeList(names map[string]string, ids []int, separator string) string {
	list := make([]string, len(ids))
	for i, id := range ids {
		list[i] = names[strconv.Itoa(id)]
	}
	return strings.Join(list, separator)
}
