package scope

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/fn/library"
)

// IsSet reports whether f calls a set-returning function.
func (b *Binder) IsSet(f *ast.FuncCall) bool {
	if b.Options.Former {
		return library.IsSetInVersion1(CalledName(f))
	}
	return library.IsSet(CalledName(f)) && !(b.Options.MoreFunctions && InUserSchema(f.Funcname))
}

// IsAggregate reports whether name is an aggregate function whose name is reserved.
func (b *Binder) IsAggregate(name string) bool {
	f := library.AggregateNamed(name)
	return f != nil && !f.Forecast && !(f.Later && b.Options.Former)
}

// NamesUserFunction reports whether an unqualified name refers to user-defined functions. A stored
// query that called none of that name ignores those that were created since.
func (b *Binder) NamesUserFunction(name string) bool {
	if b.InStoredText() {
		return len(b.recorded(catalog.ClassFunction, "", name)) > 0
	}
	return len(b.Overloads(b.Catalog, name)) > 0
}

// Overloads returns the functions in cat with the given name, and records the schemas searched in
// Callable.
func (b *Binder) Overloads(cat *catalog.Catalog, name string) []*catalog.Function {
	for _, schema := range cat.Path() {
		b.Callable = append(b.Callable, catalog.Name{Schema: schema, Name: name})
	}
	if b.Options.MoreFunctions { // f(json) does not hide f(text); overload resolution decides
		return cat.FunctionsWithHidden(name)
	}
	return cat.Functions(name)
}

// CalledName returns the name of the function that f calls. A json function is mapped to its jsonb
// counterpart, which implements it unless the feature ExactValues is on (see JSONName).
func CalledName(f *ast.FuncCall) string {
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
