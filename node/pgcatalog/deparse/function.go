package deparse

import (
	"slices"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// FunctionBody returns the body of a function, using the current names of the objects that it
// refers to under the catalog's search path.
func FunctionBody(f *catalog.Function, cat *catalog.Catalog) string {
	if f.IsRoutine() { // as in PostgreSQL, its names are resolved when it runs
		return f.Routine().Source
	}
	if f.Kind() == catalog.TableFunction {
		return tableQuery(f, cat)
	}
	body := Body(f.SQL)
	t := newText(body)
	if t == nil {
		return body
	}
	t.renameObjects(0, FunctionBindings(f, cat), cat)
	return t.String()
}

// FunctionBindings returns the recorded bindings of the names in a function, or infers them if none
// are recorded.
func FunctionBindings(f *catalog.Function, cat *catalog.Catalog) []catalog.Binding {
	bindings, recorded := f.Options.Bindings()
	if recorded || f.IsRoutine() {
		return bindings
	}
	if t := newText(Body(f.SQL)); t != nil {
		bindings = t.inferCalls(0, cat)
	}
	return slices.DeleteFunc(bindings, func(b catalog.Binding) bool { return b.ID == f.ID })
}

// Function returns the CREATE FUNCTION statement for a function.
func Function(f *catalog.Function, cat *catalog.Catalog) string {
	if r := f.Routine(); r != nil {
		return routine(f, r, cat)
	}
	if f.Kind() != catalog.ScalarFunction || f.Module() != nil {
		return definition(f, cat)
	}
	t := newText(f.SQL)
	if t == nil {
		return f.SQL
	}
	open := t.find(0, func(i int) bool { return t.is(i, "(") })
	if open < 1 {
		return f.SQL
	}
	if first := t.firstPart(open - 1); t.toks[open-1].Text != f.Name || first < open-1 ||
		cat.FunctionLike(f) != f {
		t.replace(first, open-1, functionName(f, cat))
	}
	t.renameObjects(open, FunctionBindings(f, cat), cat)
	if body := FunctionBody(f, cat); body != Body(f.SQL) {
		if i := t.find(open, func(i int) bool {
			return t.toks[i].Kind == parse.String && t.is(i-1, "as")
		}); i >= 0 {
			t.replace(i, i, sqlquote.Literal(body))
		}
	}
	return t.String()
}

// Body extracts the body from a CREATE FUNCTION statement: the string after AS, or a SELECT of the
// expression after RETURN.
func Body(statement string) string {
	toks, err := parse.Tokens(statement)
	if err != nil {
		return ""
	}
	depth := 0 // an argument may be named return
	for i, t := range toks {
		after := func(word string) bool {
			return i > 0 && depth == 0 && toks[i-1].Kind == parse.Word && toks[i-1].Text == word
		}
		switch {
		case t.Kind == parse.String && after("as"):
			return t.Text
		case after("return"):
			return "SELECT " + statement[t.Start:]
		case statement[t.Start] == '(':
			depth++
		case statement[t.Start] == ')':
			depth--
		}
	}
	return ""
}
