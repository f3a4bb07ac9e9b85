package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn/library"
)

// knows reports whether the statement can use a function or a type that a version added.
func (b *binder) knows(since feature.Since) bool {
	return b.rules.Supports(since) || b.sessionKnowsV1(since)
}

// isSet reports whether f calls a set-returning function.
func (b *binder) isSet(f *ast.FuncCall) bool {
	since, ok := library.SetSince(calledName(f))
	ok = ok || b.populates(calledName(f), "_recordset")
	return ok && b.knows(since) &&
		(!inUserSchema(f.Funcname) || b.rules.Has(legacy.BuiltinHidesUserFunction))
}

// isAggregate reports whether name is an aggregate function whose name is reserved.
func (b *binder) isAggregate(name string) bool {
	f := library.AggregateNamed(name)
	return f != nil && !f.Forecast && b.knows(f.Since)
}

// namesUserFunction reports whether an unqualified name refers to user-defined functions. A stored
// query that called none of that name ignores those that were created since.
func (b *binder) namesUserFunction(name string) bool {
	if b.inStoredText() {
		return len(b.recorded(catalog.ClassFunction, "", name)) > 0
	}
	return len(b.overloads(b.catalog, name)) > 0
}

// overloads returns the functions in cat with the given name, and records the schemas searched in
// Callable.
func (b *binder) overloads(cat *catalog.Catalog, name string) []*catalog.Function {
	for _, schema := range cat.Path() {
		b.info.Callable = append(b.info.Callable, catalog.Name{Schema: schema, Name: name})
	}
	if b.rules.Has(legacy.OverloadsResolvedByKind) {
		return cat.Functions(name)
	}
	return cat.FunctionsWithHidden(name) // f(json) does not hide f(text); overload resolution decides
}

// calledName returns the name of the function that f calls. A json function is mapped to its jsonb
// counterpart, which implements it under legacy.JSONIsJSONB (see jsonName).
func calledName(f *ast.FuncCall) string {
	name := LastPart(f.Funcname)
	switch name {
	case "array_to_json":
		return "to_jsonb"
	case "to_json", "json_agg", "json_object_agg", "json_build_object", "json_build_array",
		"json_object", "json_typeof", "json_array_length", "json_array_elements",
		"json_array_elements_text", "json_each", "json_each_text", "json_object_keys",
		"json_extract_path", "json_extract_path_text", "json_strip_nulls", "json_to_record",
		"json_to_recordset":
		return strings.Replace(name, "json", "jsonb", 1)
	}
	return name
}
