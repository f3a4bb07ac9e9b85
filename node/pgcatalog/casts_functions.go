package pgcatalog

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// This file resolves the names of functions, for regproc and regprocedure, and lists the I/O
// functions that pg_type refers to.

// functionCasts returns the casts to regproc and regprocedure.
func (t *tables) functionCasts() []*catalog.Function {
	if !t.mentions(functionMentions...) {
		return nil
	}
	names, signatures, byName, bySignature := t.functionNames()
	out := aliasCasts(regproc, names, lookup(byName, functionKey()))
	if t.mentions("regprocedure") {
		id := signatureID(bySignature, t.typeNames())
		out = append(out, aliasCasts("regprocedure", signatures, id)...)
	}
	return out
}

// functionNames returns the names and signatures of all functions by OID, and their OIDs by
// functionKey.
func (t *tables) functionNames() (names, signatures, byName, bySignature map[string]string) {
	cat, types := t.alongPath(), t.typeNames()
	names, signatures = map[string]string{}, map[string]string{}
	byName, bySignature = map[string]string{}, map[string]string{}
	for _, p := range t.procs() {
		id, name := strconv.Itoa(p["oid"].(int)), texts.QuoteIdent(p["proname"].(string))
		qualified := "pg_catalog." + name
		if f := cat.FunctionByID(uint32(p["oid"].(int))); f != nil {
			qualified = texts.QuoteIdent(cat.SchemaName(f.Schema)) + "." + name
			if !slices.Contains(cat.Functions(f.Name), f) {
				name = qualified
			}
		}
		args := "(" + typeList(types, p["proargtypes"].([]int), ",") + ")"
		names[id], signatures[id] = name, name+args
		for _, spelling := range []string{qualified, name} {
			key := strings.ToLower(withoutSpacesAndQuotes.Replace(spelling + args))
			bySignature[key] = id
			key, _, _ = strings.Cut(key, "(")
			if other, ok := byName[key]; ok && other != id {
				byName[key] = "" // overloaded
			} else {
				byName[key] = id
			}
		}
	}
	maps.DeleteFunc(byName, func(_, id string) bool { return id == "" })
	return names, signatures, byName, bySignature
}

var withoutSpacesAndQuotes = strings.NewReplacer(" ", "", `"`, "")

// functionMentions are the words of a query that may need the casts to regproc.
var functionMentions = func() []string {
	out := []string{regproc}
	for column, typ := range catalogColumnTypes {
		if typ == regproc {
			out = append(out, column)
		}
	}
	return out
}()

// functionKey is the expression that normalises the name or signature of a function.
var functionKey = sqlExpression(`(name text) RETURNS text
	RETURN regexp_replace(lower(name), '[\s"]', '', 'g')`)

// signatureID returns an expression for the OID of the function whose signature is the first
// argument. It replaces the other spellings of each type by the one that format_type gives.
func signatureID(bySignature, types map[string]string) expr.Expr {
	spellings := map[string][]string{}
	for key, id := range builtinTypeKeys() {
		name := strings.ReplaceAll(types[id], " ", "")
		if key != name && !strings.ContainsAny(key+name, `"._[`) {
			spellings[name] = append(spellings[name], key)
		}
	}
	key := functionKey()
	for _, name := range slices.Sorted(maps.Keys(spellings)) {
		slices.Sort(spellings[name])
		pattern := `([(,])(?:` + strings.Join(spellings[name], "|") + `)\y`
		key = call("regexp_replace", key, textOf(pattern), textOf(`\1`+name), textOf("g"))
	}
	return lookup(bySignature, key)
}

// ioFunctions returns the rows of pg_proc for the input, output, receive and send functions of the
// types, with OIDs from first on. Drivers classify types by them. They cannot be called.
func ioFunctions(first int) (out []row) {
	bytea, oid := OID(value.Of(value.Bytea)), int(pgwire.OIDOid)
	add := func(name string, result int, args ...int) {
		out = append(out, row{
			"oid": first + len(out), "proname": name, "pronamespace": schemaCatalog,
			"proowner": firstRole, "prolang": 12, "prokind": "f", "proisstrict": true,
			"provolatile": "s", "proparallel": "s", "pronargs": len(args), "proargtypes": args,
			"prorettype": result, "prosrc": name,
		})
	}
	addAll := func(stem string, typ int, more ...int) {
		add(stem+"in", typ, append([]int{cstringType}, more...)...)
		add(stem+"out", cstringType, typ)
		add(stem+"recv", typ, append([]int{internalType}, more...)...)
		add(stem+"send", bytea, typ)
	}
	modifier := []int{oid, OID(value.Of(small))}
	addAll("array_", anyArray, modifier...)
	addAll("enum_", anyEnum, oid)
	addAll("range_", anyRange, modifier...)
	addAll("multirange_", anyMultirange, modifier...)
	for _, r := range builtinTypes() {
		stem := strings.TrimSuffix(r["typinput"].(string), "in")
		switch stem {
		case "array_", "range_", "multirange_":
		case "record_", "numeric_", "varchar", "bpchar", "varbit_", "interval_", "time_", "timetz_",
			"timestamp_", "timestamptz_":
			addAll(stem, r["oid"].(int), modifier...)
		default:
			addAll(stem, r["oid"].(int))
		}
	}
	return out
}
