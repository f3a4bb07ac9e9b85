package deparse

import (
	"cmp"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
)

var modeWords = map[catalog.Mode]string{
	catalog.Out: "OUT ", catalog.InOut: "INOUT ", catalog.Variadic: "VARIADIC ",
}

// Arguments returns the parameter list of a function, optionally with the defaults.
func Arguments(f *catalog.Function, cat *catalog.Catalog, withDefaults bool) string {
	var parts []string
	defaults := Defaults(f, cat)
	for i, p := range Parameters(f) {
		part := modeWords[p.Mode] + declaration(p, cat)
		if p.Mode == catalog.In && f.Kind() == catalog.Procedure {
			part = "IN " + part
		}
		if withDefaults && defaults[i] != "" {
			part += " DEFAULT " + defaults[i]
		}
		if p.Mode != catalog.TableOut {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, ", ")
}

// Result returns what follows RETURNS in the definition of a function.
func Result(f *catalog.Function, cat *catalog.Catalog) string {
	var columns []string
	for _, p := range Parameters(f) {
		if p.Mode == catalog.TableOut {
			columns = append(columns, declaration(p, cat))
		}
	}
	name := cmp.Or(PseudoResult(f), ParameterType(ResultType(f), cat))
	switch {
	case columns != nil:
		return "TABLE(" + strings.Join(columns, ", ") + ")"
	case f.Kind() == catalog.TableFunction || f.Kind() == catalog.SetFunction:
		return "SETOF " + name
	}
	return name
}

// ResultType returns the result of a function as a parameter without a name.
func ResultType(f *catalog.Function) (p catalog.Parameter) {
	if p.Type = f.Result; f.IsRoutine() {
		p.Of = f.Routine().ResultOf
	}
	return p
}

// PseudoResult returns void, trigger or record if that is the result of a function, or else "".
func PseudoResult(f *catalog.Function) string {
	outputs := len(slices.DeleteFunc(Parameters(f), func(p catalog.Parameter) bool {
		return !p.Mode.Output()
	}))
	switch r := f.Routine(); {
	case outputs > 1, outputs == 1 && f.Kind() == catalog.Procedure:
		return "record"
	case r != nil:
		return map[catalog.Returns]string{
			catalog.ReturnsVoid: "void", catalog.ReturnsTrigger: "trigger",
			catalog.ReturnsRecord: "record",
		}[r.Returns]
	}
	return ""
}

// TypeName returns the name of a type under the search path of cat.
func TypeName(t value.Type, cat *catalog.Catalog) string {
	if name := sql.TypeSQL(cat, t, 0); name != "" {
		return name
	}
	for _, r := range cat.Types() {
		if !r.IsEnum() {
			continue
		}
		name := qualified(cat.SchemaName(r.Schema), r.Name, cat.TypeNamed(r.Name) == r)
		if r.Type() == t {
			return name
		}
		if t.Kind == value.Array && r.Type() == t.ElemType() {
			return name + "[]"
		}
	}
	if t == value.UnboundedChar() {
		return "character"
	}
	return t.String()
}

// defaults returns the texts of the defaults in the statement that created a function.
func defaults(f *catalog.Function, cat *catalog.Catalog) (out []string) {
	t := newText(f.SQL)
	if t == nil {
		return nil
	}
	t.renameObjects(t.find(0, func(i int) bool { return t.is(i, "(") }), FunctionBindings(f, cat), cat)
	if t = newText(t.String()); t == nil {
		return nil
	}
	depth, first := 0, -1
	for i := t.find(0, func(i int) bool { return t.is(i, "(") }); ; i++ {
		closes := t.is(i, ")") || t.is(i, "]")
		if depth == 1 && first >= 0 && (closes || t.is(i, ",")) {
			out, first = append(out, t.original(first, i-1)), -1
		}
		switch {
		case t.is(i, "(") || t.is(i, "["):
			depth++
		case closes && depth == 1:
			return out
		case closes:
			depth--
		case depth == 1 && first < 0 && (t.is(i, "default") || t.is(i, "=")):
			first = i + 1
		}
	}
}

// tableQuery returns the query of a table function, under the current names. If a relation has
// changed, WITH queries restore its former columns, so that none can capture a parameter's name.
func tableQuery(f *catalog.Function, cat *catalog.Catalog) string {
	def := &catalog.Relation{SQL: "CREATE VIEW v AS " + string(f.Body), Options: f.Options}
	v := readView(def, cat, nil)
	if v == nil {
		return string(f.Body)
	}
	query := Query(v.renamedInPlace())
	if slices.ContainsFunc(v.sources, func(s *source) bool {
		return s.changed() || s.def != nil && s.def.Name != s.name
	}) {
		query = Query(v.shadowed())
	}
	if t := newText(query); t != nil && f.FirstName() != f.Name {
		for i := range t.toks {
			if t.names(i, f.FirstName()) && t.is(i+1, ".") && i+2 < len(t.toks) &&
				slices.ContainsFunc(f.Args, func(a catalog.Argument) bool { return t.names(i+2, a.Name) }) {
				t.replace(i, i, texts.QuoteIdent(f.Name))
			}
		}
		query = t.String()
	}
	if query == string(f.Body) {
		return Body(f.SQL) // as it was written
	}
	return query
}

// definition builds the statement that creates a function from its parts.
func definition(f *catalog.Function, cat *catalog.Catalog) string {
	word, traits := "FUNCTION ", ""
	if f.Kind() == catalog.AggregateFunction {
		word = "AGGREGATE "
	}
	if f.Kind() == catalog.TableFunction && !f.Volatile() {
		traits = " STABLE"
	}
	if f.Strict {
		traits += " STRICT"
	}
	language, as := "sql", sqlquote.Literal(FunctionBody(f, cat))
	if m := f.Module(); m != nil {
		language, as = "wasm", sqlquote.Literal(m.Hash.String())+", "+sqlquote.Literal(m.Export)
	}
	return "CREATE " + word + functionName(f, cat) + "(" + Arguments(f, cat, true) + ") RETURNS " +
		Result(f, cat) + " LANGUAGE " + language + traits + " AS " + as
}
