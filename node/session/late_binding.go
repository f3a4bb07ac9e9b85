package session

import (
	"fmt"
	"regexp"
	"slices"

	"weir/node/pgwire"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// PostgreSQL resolves the names in the string body of a function at each call, and Weir when the
// function is created. Sessions refuse a call for which the two differ. The binder cannot, because
// the catalog of a proof has only the objects that its statement uses.

// checkLateBinding refuses a statement whose result in PostgreSQL depends on late binding.
func checkLateBinding(stmt sql.Statement, cat *catalog.Catalog) error {
	info := stmt.Common()
	if len(info.Bindings) == 0 {
		return nil
	}
	if info.Path != nil {
		cat = cat.Along(info.Path)
	}
	return checkCalled(info.Bindings, cat, map[uint32]bool{})
}

// checkCalled checks the functions among the bindings, and those that they call.
func checkCalled(bindings []catalog.Binding, cat *catalog.Catalog, seen map[uint32]bool) error {
	for _, called := range bindings {
		f := cat.FunctionByID(called.ID)
		if f == nil || seen[f.ID] || f.Interpreted() { // that resolves its names at each call
			continue
		}
		seen[f.ID] = true
		uses, _ := f.Options.Bindings()
		var rebound []string
		for _, o := range uses {
			if rebound = append(rebound, reboundNames(o, cat)...); isOutmatched(o, f, cat) {
				rebound = append(rebound, o.Name)
			}
		}
		if name := firstInStringBody(f, rebound); name != "" {
			return &pgwire.Error{
				SQLState: "0A000",
				Message: fmt.Sprintf("%q now refers to another object than when function %s was created",
					name, f.Signature()),
				Hint: "Run CREATE OR REPLACE FUNCTION again, with schema-qualified names in its body.",
			}
		}
		if err := checkCalled(uses, cat, seen); err != nil {
			return err
		}
	}
	return nil
}

// reboundNames returns the names in a binding that now resolve to another object or column.
func reboundNames(o catalog.Binding, cat *catalog.Catalog) (names []string) {
	if o.Schema != "" {
		schema, ok := cat.SchemaNamed(o.Schema)
		if !ok {
			return nil
		}
		cat = cat.Within(schema)
	}
	var now *catalog.Relation
	switch o.Class {
	case catalog.ClassFunction:
		if isHidden(cat.FunctionByID(o.ID), cat.FunctionsWithHidden(o.Name)) {
			return []string{o.Name}
		}
	case catalog.ClassType:
		now = cat.TypeNamed(o.Name)
	case catalog.ClassRelation:
		now = cat.Lookup(o.Name)
	}
	if now == nil {
		return nil
	}
	if now.ID != o.ID {
		return []string{o.Name}
	}
	for i, c := range now.Columns {
		same := i < len(o.Columns) && o.Columns[i] == c.Name
		if !same && !c.Dropped() && slices.Contains(o.Columns, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

var createOrReplace = regexp.MustCompile(`(?i)^create(\s+or\s+replace)?`)

// isOutmatched reports whether f would now call a later overload instead of a function in its
// bindings. Only binding its body again can tell, since the types of the arguments are not stored.
func isOutmatched(o catalog.Binding, f *catalog.Function, cat *catalog.Catalog) bool {
	later := func(other *catalog.Function) bool { return other.ID > f.ID }
	if o.Class != catalog.ClassFunction ||
		!slices.ContainsFunc(cat.FunctionsWithHidden(o.Name), later) {
		return false
	}
	raws, err := sql.Parse(createOrReplace.ReplaceAllString(f.SQL, "create or replace"))
	if err != nil || len(raws) != 1 {
		return false
	}
	stmt, _ := sql.Bind(raws[0], cat, sql.Options{
		Role: f.Owner, Rules: protocol.Rules{}.In(parse.AnyDatabase),
	})
	again, ok := stmt.(*sql.CreateFunction)
	if !ok {
		return false
	}
	uses, _ := again.Function.Options.Bindings()
	return slices.ContainsFunc(uses, func(now catalog.Binding) bool {
		return now.Class == o.Class && now.Name == o.Name && !f.Options.Calls(now.ID)
	})
}

// isHidden reports whether the first of the overloads with the argument types of f is not f.
func isHidden(f *catalog.Function, overloads []*catalog.Function) bool {
	sameType := func(a, b catalog.Argument) bool { return a.Type == b.Type }
	for _, o := range overloads {
		if f != nil && slices.EqualFunc(f.Args, o.Args, sameType) {
			return o.ID != f.ID
		}
	}
	return false
}

// firstInStringBody returns the first of the names that occurs in the body of f, also in a string
// as in nextval('s'). It returns "" if none does, or if the body is not a string.
func firstInStringBody(f *catalog.Function, names []string) string {
	if len(names) == 0 {
		return ""
	}
	var body []parse.Token
	tokens, _ := parse.Tokens(f.SQL)
	for i, t := range tokens {
		if t.Kind == parse.String && i > 0 && tokens[i-1].Kind == parse.Word && tokens[i-1].Text == "as" {
			text, _ := parse.CutNames(t.Text, nil)
			body, _ = parse.Tokens(text)
		}
	}
	for _, t := range body {
		name := t.Text
		if parts := catalog.Dotted(name); t.Kind == parse.String && len(parts) > 0 {
			name = parts[len(parts)-1]
		}
		if slices.Contains(names, name) {
			return name
		}
	}
	return ""
}
