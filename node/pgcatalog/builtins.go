package pgcatalog

import (
	"strconv"
	"sync"

	"weir/stream/expr"
	"weir/stream/fn/library"
)

// This file lists Weir's built-in functions in pg_proc, where they appear with user-defined ones.

// firstBuiltin is the OID of the first built-in function. The OIDs differ from PostgreSQL's.
const firstBuiltin = 1 << 30

// builtins holds the catalog entries of the built-in functions. They never change, so they are
// computed once.
type builtins struct {
	procs, aggregates                []row
	arguments, results, descriptions expr.Expr // JSON objects keyed by OID
}

var builtin = sync.OnceValue(func() builtins {
	var b builtins
	arguments, results, docs := map[string]string{}, map[string]string{}, map[string]string{}
	for _, f := range library.Catalog() {
		if f.Unnamed {
			continue
		}
		for _, name := range append([]string{f.Name}, f.Aliases...) {
			for _, s := range f.Overloads() {
				oid := firstBuiltin + len(b.procs)
				b.procs = append(b.procs, proc(oid, name, f.Kind, s))
				id := strconv.Itoa(oid)
				arguments[id], results[id], docs[id] = Arguments(s), resultType(s), f.Doc
				if f.Kind == library.Aggregate {
					b.aggregates = append(b.aggregates, aggregate(oid, s))
				}
			}
		}
	}
	types := typeNamesByOID()
	for _, r := range ioFunctions(firstBuiltin + len(b.procs)) {
		id := strconv.Itoa(r["oid"].(int))
		b.procs, arguments[id] = append(b.procs, r), typeList(types, r["proargtypes"].([]int), ", ")
		results[id] = typeList(types, []int{r["prorettype"].(int)}, "")
	}
	b.arguments, b.results, b.descriptions = object(arguments), object(results), object(docs)
	return b
})

func proc(oid int, name string, kind library.Kind, s library.Signature) row {
	args := make([]int, len(s.Args))
	for i, a := range s.Args {
		args[i] = OID(a)
	}
	r := row{
		"oid": oid, "proname": name, "pronamespace": schemaCatalog, "proowner": firstRole,
		"prolang": 12, "prokind": "f", "proisstrict": true, "provolatile": "i", "proparallel": "s",
		"pronargs": len(args), "proargtypes": args, "prorettype": OID(s.Result), "prosrc": name,
	}
	switch kind {
	case library.Aggregate:
		r["prokind"] = "a"
	case library.Window:
		r["prokind"] = "w"
	case library.Set:
		r["proretset"] = true
		if r["prorettype"] = recordType; len(s.Columns) == 1 {
			r["prorettype"] = OID(s.Columns[0].Type)
		}
	}
	if s.Variadic {
		r["provariadic"] = args[len(args)-1]
	}
	return r
}

func aggregate(oid int, s library.Signature) row {
	r := row{"aggfnoid": oid, "aggkind": "n"}
	if s.Ordered {
		r["aggkind"], r["aggnumdirectargs"] = "o", len(s.Args)-1
	}
	return r
}
